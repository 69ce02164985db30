using System.Collections.Concurrent;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Admission;

/// <summary>Lets each keyspace make a few small writes while the silo throttles, because flushes or merges are behind. Safe for concurrent use.</summary>
internal sealed class WriteAllowance
{
    private const int BytesPerSecond = 128 << 10;

    private readonly ConcurrentDictionary<KeyspaceId, RateLimiter> _records = new();
    private readonly ConcurrentDictionary<KeyspaceId, RateLimiter> _coordination = new();

    public bool TryTake(KeyspaceId keyspace, Transaction transaction, MonotonicTime now) =>
        transaction is { Weight: <= WorkKind.LargeWriteBytes, UsesRanges: false }
        && (transaction.IsWithin(NamespaceId.System) ? _coordination : _records)
            .GetOrAdd(keyspace, static _ => RateLimiter.PerSecond(BytesPerSecond, BytesPerSecond)).TryTake(now, transaction.Weight);
}
