using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Logs and counts the failures of replicas, and passes on those that the datacenter can repair. Safe for concurrent use.</summary>
/// <param name="logger">The operator's log.</param>
/// <param name="onLostEntries">Called with a replica that lacks entries that it had acknowledged.</param>
/// <param name="onDamage">Called if stored bytes are damaged.</param>
internal sealed class FailureReporter(ILogger logger, Action<ReplicaId> onLostEntries, Action<CorruptionException> onDamage)
{
    private int _failedReplicas;

    /// <summary>The number of replicas that have stopped permanently.</summary>
    public int FailedReplicas => Volatile.Read(ref _failedReplicas);

    public void ReportFailed(BucketId bucket, Exception reason)
    {
        Interlocked.Increment(ref _failedReplicas);
        logger.LogBucketFailed(bucket, reason);
        ReportIfDamage(reason);
    }

    public void ReportIfDamage(Exception reason)
    {
        // If the error names no file, the bytes had a valid checksum. Every replica would fail at them, so a copy would not help.
        if (reason is CorruptionException { File: not null } damage)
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
