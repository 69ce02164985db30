using OrleansStore.Placement;

namespace OrleansStore.Service.Replicas.Tables;

/// <summary>Counts the memory of each keyspace's locks and leases in a silo. They never move to tables. Safe for concurrent use.</summary>
internal sealed class LockLedger
{
    // A keyspace with a tiny quota can still coordinate its clean-up.
    private const long MinQuotaBytes = 1 << 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<KeyspaceId, long> _bytes = [];

    public void Add(KeyspaceId keyspace, long bytes)
    {
        lock (_gate)
        {
            if ((_bytes[keyspace] = _bytes.GetValueOrDefault(keyspace) + bytes) == 0)
            {
                _bytes.Remove(keyspace);
            }
        }
    }

    /// <summary>Whether a keyspace must get no further lock or lease.</summary>
    public bool IsFull(KeyspaceId keyspace, KeyspaceRules rules, MemoryPlan memory)
    {
        var quota = rules.QuotaBytes > 0 ? Math.Max(rules.QuotaBytes, MinQuotaBytes) : long.MaxValue;
        lock (_gate)
        {
            return _bytes.GetValueOrDefault(keyspace) >= Math.Min(quota, memory.LockBytes);
        }
    }
}
