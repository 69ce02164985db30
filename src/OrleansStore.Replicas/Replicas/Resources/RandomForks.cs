namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Derives independent random sources from that of the process, which only one thread may use at a time. Safe for concurrent use.</summary>
internal sealed class RandomForks(IRandomSource source)
{
    private readonly Lock _gate = new();

    public IRandomSource Next()
    {
        lock (_gate)
        {
            return new SplitMix64(source.NextUInt64());
        }
    }
}
