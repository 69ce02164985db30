namespace OrleansStore.Grains.Benchmarks.State;

/// <summary>A grain that uses its storage provider as fast as it can.</summary>
[Alias("benchmarks.state")]
public interface IStateGrain : IGrainWithIntegerKey
{
    /// <summary>Writes or reads the state, one call after another, for a time. Returns the milliseconds of each call.</summary>
    [Alias("run")]
    Task<List<double>> RunAsync(bool writes, TimeSpan duration);
}
