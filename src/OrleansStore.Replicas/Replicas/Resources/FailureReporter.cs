using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Logs and counts the failures of replicas, and passes on those that the datacenter can repair. Safe for concurrent use.</summary>
/// <param name="logger">The operator's log.</param>
/// <param name="onLostEntries">Called with a replica that lacks entries that it had acknowledged.</param>
/// <param name="onDamage">Called if stored bytes are damaged.</param>
internal sealed class FailureReporter(ILogger logger, Action<ReplicaId> onLostEntries, Action<CorruptionException> onDamage)
{
    private readonly ConcurrentDictionary<BucketId, string?> _tableDamage = new();
    private int _failedReplicas;

    /// <summary>The number of replicas that have stopped permanently.</summary>
    public int FailedReplicas => Volatile.Read(ref _failedReplicas);

    /// <summary>Describes the buckets whose tables are damaged; null if there are none.</summary>
    public string? TableDamage => _tableDamage.ToArray() is { Length: > 0 } all && all.MinBy(static each => each.Key) is var first
        ? (first.Value ?? $"A table of bucket {first.Key} is damaged.")
            + (all.Length > 1 ? $" In all, {all.Length} buckets are damaged; see the log." : string.Empty)
        : null;

    /// <summary>Reports damage before its bucket has handled it. After a start, that bucket may wait long for its turn to be loaded.</summary>
    public void NoteTableDamage(BucketId bucket) => _tableDamage.TryAdd(bucket, null);

    public bool HasTableDamage(BucketId bucket) => _tableDamage.ContainsKey(bucket);

    /// <summary>Sets the description of a bucket's damage, and returns whether it had none.</summary>
    public bool SetTableDamage(BucketId bucket, string description)
    {
        var isNew = _tableDamage.GetValueOrDefault(bucket) is null;
        _tableDamage[bucket] = description;
        return isNew;
    }

    public void RemoveTableDamage(BucketId bucket) => _tableDamage.TryRemove(bucket, out _);

    public void ReportFailed(BucketId bucket, Exception reason)
    {
        Interlocked.Increment(ref _failedReplicas);
        logger.LogBucketFailed(bucket, reason);
        ReportIfDamage(reason);
    }

    public void ReportIfDamage(Exception reason)
    {
        // If the error names no file, the bytes had a valid checksum. Every replica would fail at them, so a copy would not help.
        // A damaged table is reported to its bucket, which repairs itself.
        if (reason is CorruptionException { File: not null, IsInTable: false } damage)
        {
            onDamage(damage);
        }
    }

    /// <summary>Reports the member that a replica has found to lack entries that it had acknowledged, if there is one.</summary>
    public void ReportLostEntries(BucketId bucket, BucketReplica replica)
    {
        if (replica.TakeForgetfulMember() is var member && member != ReplicaId.None)
        {
            logger.LogMemberForgot(bucket, new DatacenterId(member.Datacenter), member.Incarnation);
            onLostEntries(member);
        }
    }
}
