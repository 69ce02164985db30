namespace OrleansStore.Grains.Tests.Callbacks;

/// <summary>A grain of an application whose callbacks use the grain's context.</summary>
[Alias("tests.callbacks")]
public interface ICallbackGrain : IGrainWithStringKey
{
    /// <summary>Runs a transaction and an update of three rounds each, and returns how many rounds ran in the grain's context.</summary>
    [Alias("count")]
    Task<int> CountRoundsInContextAsync();

    /// <summary>Puts a batch in which the first record exists, and returns how many records it reads back.</summary>
    [Alias("batch")]
    Task<int> PutAndGetBatchAsync(int count);

    /// <summary>Writes a file, and returns how many of its bytes it reads back.</summary>
    [Alias("file")]
    Task<int> WriteAndReadFileAsync(int size, bool isThroughGrains);
}
