using Orleans.Concurrency;

namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>One long read of one caller, with a random grain key. It keeps one version of the file open, and ends if the caller stays away.</summary>
[Alias("orleansstore.download-grain")]
internal interface IDownloadGrain : IGrainWithGuidKey
{
    /// <summary>Opens the file, and returns its description. The token is null for the anonymous user.</summary>
    [Alias("open")]
    [ResponseTimeout(IRouterGrain.AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<FileContent>> OpenAsync(SecretToken? token, string keyspace, [Immutable] ReadFile read, TimeSpan timeout);

    /// <summary>Returns the next batch, which is empty at the end.</summary>
    [Alias("next")]
    [ResponseTimeout(IRouterGrain.AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<FileContent>> NextAsync();

    /// <summary>Closes the file.</summary>
    [Alias("close"), OneWay]
    ValueTask CloseAsync();
}
