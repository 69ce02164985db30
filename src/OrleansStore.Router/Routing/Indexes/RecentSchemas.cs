using System.Collections.Concurrent;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>The schemas that a keyspace had within the last second, so that a put of a document seldom reads one. Safe for concurrent use.</summary>
internal sealed class RecentSchemas
{
    private const int MaxSchemas = 4096;

    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<StoreKey, MonotonicTime> _seen = [];

    public bool Contains(StoreKey schema, MonotonicTime now) => _seen.TryGetValue(schema, out var seen) && now - seen < Lifetime;

    public void Add(StoreKey schema, MonotonicTime now)
    {
        if (_seen.Count >= MaxSchemas)
        {
            _seen.Clear();
        }

        _seen[schema] = now;
    }

    public void Clear() => _seen.Clear();
}
