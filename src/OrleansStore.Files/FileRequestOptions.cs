namespace OrleansStore.Files;

/// <summary>The sizes and times of file requests. Only tests change them.</summary>
internal sealed record FileRequestOptions
{
    /// <summary>The length at which a block is full.</summary>
    public int BlockBytes { get; init; } = FileLimits.MaxBlockBytes;

    /// <summary>The time within which a new copy must be named.</summary>
    public TimeSpan CopyDeadline { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long an upload in parts lasts after its latest part.</summary>
    public TimeSpan UploadTimeToLive { get; init; } = TimeSpan.FromDays(7);

    /// <summary>How long the blocks of a plain put are kept after its server has gone.</summary>
    public TimeSpan PutTimeToLive { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long the answer to a request with an idempotency key is kept.</summary>
    public TimeSpan ReceiptTimeToLive { get; init; } = TimeSpan.FromMinutes(10);
}
