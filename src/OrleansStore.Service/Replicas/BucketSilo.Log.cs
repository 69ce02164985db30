using Microsoft.Extensions.Logging;

namespace OrleansStore.Service.Replicas;

/// <content>Log messages for the operator. They are never written per request, and never contain stored data.</content>
public sealed partial class BucketSilo
{
    private readonly ILogger _logger;

    [LoggerMessage(1, LogLevel.Error, "Storage failed; every bucket of this datacenter stops until the process is restarted")]
    private partial void LogStorageFailed(Exception reason);

    [LoggerMessage(2, LogLevel.Error, "Bucket {Bucket} stops until the process is restarted")]
    private partial void LogBucketFailed(BucketId bucket, Exception reason);

    [LoggerMessage(3, LogLevel.Warning, "This datacenter does not lead: {Skew}")]
    private partial void LogClockSkew(string skew);

    [LoggerMessage(4, LogLevel.Information, "This datacenter can lead again: its clock agrees with the others")]
    private partial void LogClockAgrees();

    [LoggerMessage(5, LogLevel.Warning, "A snapshot of bucket {Bucket} failed; the bucket keeps serving and will retry")]
    private partial void LogSnapshotNotTaken(BucketId bucket, Exception reason);

    [LoggerMessage(11, LogLevel.Warning, "This datacenter refuses all writes except deletes, and hands over its leaderships: {Shortage}")]
    private partial void LogSpaceShort(string shortage);

    [LoggerMessage(12, LogLevel.Information, "This datacenter has enough disk space again and accepts writes")]
    private partial void LogSpaceAmple();

    [LoggerMessage(13, LogLevel.Debug, "A snapshot of bucket {Bucket} waits for disk space: {Reason}")]
    private partial void LogNoSpaceForSnapshot(BucketId bucket, string reason);

    [LoggerMessage(6, LogLevel.Warning, "An invalid payload from datacenter {Datacenter} was dropped")]
    private partial void LogBadPayload(DatacenterId datacenter, Exception reason);

    [LoggerMessage(
        7, LogLevel.Warning, "The transfer of a snapshot of bucket {Bucket} with datacenter {Datacenter} ended early; it resumes when it is next needed")]
    private partial void LogTransferEnded(BucketId bucket, DatacenterId datacenter, Exception reason);

    [LoggerMessage(8, LogLevel.Error, "A background task failed")]
    private partial void LogBackgroundFailed(Exception reason);

    [LoggerMessage(9, LogLevel.Warning, "Bucket {Bucket} could not be loaded; the next request for it tries again: {Reason}")]
    private partial void LogBucketNotLoaded(BucketId bucket, string reason);

    [LoggerMessage(
        14,
        LogLevel.Error,
        "Datacenter {Datacenter}, incarnation {Incarnation}, lacks entries of bucket {Bucket} that it had acknowledged. "
        + "Its data was put back to an earlier time, so it must join the store again")]
    private partial void LogMemberForgot(BucketId bucket, DatacenterId datacenter, ulong incarnation);

    [LoggerMessage(
        15,
        LogLevel.Warning,
        "Memory is used up: {Used} of {Limit} MiB. Writes that grow the store are refused until you delete records or add memory. "
        + "Reads and deletes still work")]
    private partial void LogMemoryFull(long used, long limit);

    [LoggerMessage(16, LogLevel.Information, "Memory is available again: {Used} of {Limit} MiB are in use. All writes are accepted")]
    private partial void LogMemoryFree(long used, long limit);

    [LoggerMessage(10, LogLevel.Information, "Bucket {Bucket} was taken over by another process of this datacenter")]
    private partial void LogBucketTaken(BucketId bucket);

    [LoggerMessage(18, LogLevel.Information, "The topology changed to epoch {Epoch}, with {Datacenters}")]
    private partial void LogTopologyChanged(Epoch epoch, string datacenters);

    [LoggerMessage(
        17,
        LogLevel.Error,
        "{Lost} of {Total} buckets have lost the majority of their replicas permanently, because datacenters were replaced before others had joined. "
        + "Restore their records from an export")]
    private partial void LogBucketsLost(int lost, int total);
}
