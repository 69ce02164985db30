namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>One long write of one caller, with a random grain key: a body of several batches, or a copy.</summary>
/// <remarks>
/// Every call returns within half of the request's timeout, so the caller can tell a long write from a frozen silo. While the outcome
/// <see cref="FileOutcome.IsPending"/>, the caller continues. If it stays away, the activation ends, and a body that is not complete changes nothing.
/// </remarks>
[Alias("orleansstore.upload-grain")]
internal interface IUploadGrain : IGrainWithGuidKey
{
    /// <summary>Starts the request, whose body has only its first batch. The token is null for the anonymous user.</summary>
    [Alias("begin")]
    [ResponseTimeout(IRouterGrain.AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<FileOutcome>> BeginAsync(SecretToken? token, string keyspace, [Immutable] RouterRequest<FileOutcome> write, TimeSpan timeout);

    /// <summary>Delivers the next batch if the last outcome <see cref="FileOutcome.WantsBytes"/>, or else an empty one, and waits for progress.</summary>
    [Alias("continue")]
    [ResponseTimeout(IRouterGrain.AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<FileOutcome>> ContinueAsync([Immutable] ReadOnlyMemory<byte>[] batch);

    /// <summary>Does the same with a batch from <see cref="FileBatches.Pack"/>.</summary>
    [Alias("continue-packed")]
    [ResponseTimeout(IRouterGrain.AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<FileOutcome>> ContinuePackedAsync([Immutable] byte[][] batch);
}
