namespace OrleansStore.Service.Routing.Calls;

/// <summary>A random source for concurrent use.</summary>
/// <param name="source">The underlying source, which must not be used elsewhere.</param>
internal sealed class LockedRandom(IRandomSource source) : IRandomSource
{
    private readonly Lock _lock = new();

    /// <inheritdoc/>
    public ulong NextUInt64()
    {
        lock (_lock)
        {
            return source.NextUInt64();
        }
    }
}
