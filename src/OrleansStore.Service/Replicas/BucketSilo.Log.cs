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

    [LoggerMessage(3, LogLevel.Warning, "This datacenter does not lead: {Complaint}")]
    private partial void LogClockSkew(string complaint);

    [LoggerMessage(4, LogLevel.Information, "This datacenter leads again: its clock agrees with the others'")]
    private partial void LogClockAgrees();

    [LoggerMessage(5, LogLevel.Warning, "A snapshot of bucket {Bucket} was not taken; the bucket goes on and tries again")]
    private partial void LogSnapshotNotTaken(BucketId bucket, Exception reason);

    [LoggerMessage(11, LogLevel.Warning, "This datacenter takes no writes but deletes, and leads no bucket that another one with room can lead: {Shortage}")]
    private partial void LogSpaceShort(string shortage);

    [LoggerMessage(12, LogLevel.Information, "This datacenter has room on its disk again and takes writes")]
    private partial void LogSpaceAmple();

    [LoggerMessage(13, LogLevel.Debug, "A snapshot of bucket {Bucket} waits for room: {Reason}")]
    private partial void LogNoRoomForSnapshot(BucketId bucket, string reason);

    [LoggerMessage(6, LogLevel.Warning, "A payload of datacenter {Datacenter} was dropped")]
    private partial void LogBadPayload(DatacenterId datacenter, Exception reason);

    [LoggerMessage(
        7, LogLevel.Warning, "The transfer of a snapshot of bucket {Bucket} with datacenter {Datacenter} ended early; it is resumed when it is next wanted")]
    private partial void LogTransferEnded(BucketId bucket, DatacenterId datacenter, Exception reason);

    [LoggerMessage(8, LogLevel.Error, "A background task failed")]
    private partial void LogBackgroundFailed(Exception reason);

    [LoggerMessage(9, LogLevel.Warning, "Bucket {Bucket} could not be loaded; the next request for it tries again: {Reason}")]
    private partial void LogBucketNotLoaded(BucketId bucket, string reason);

    [LoggerMessage(
        14,
        LogLevel.Error,
        "Datacenter {Datacenter}, incarnation {Incarnation}, lacks entries of bucket {Bucket} that it had acknowledged: its data were put back to an earlier time, and it has to join anew")]
    private partial void LogMemberForgot(BucketId bucket, DatacenterId datacenter, ulong incarnation);

    [LoggerMessage(
        15,
        LogLevel.Warning,
        "Memory is used up: {Used} of {Limit} MiB. Writes that make the store larger are refused until records are deleted or there is more memory; reads and deletes go on")]
    private partial void LogMemoryFull(long used, long limit);

    [LoggerMessage(16, LogLevel.Information, "There is memory again: {Used} of {Limit} MiB are in use. All writes are taken")]
    private partial void LogMemoryFree(long used, long limit);

    [LoggerMessage(10, LogLevel.Information, "Bucket {Bucket} was taken over by another process of this datacenter")]
    private partial void LogBucketTaken(BucketId bucket);

    [LoggerMessage(18, LogLevel.Information, "The topology is that of epoch {Epoch} now, with {Datacenters}")]
    private partial void LogTopologyChanged(Epoch epoch, string datacenters);

    [LoggerMessage(
        17,
        LogLevel.Error,
        "{Lost} of {Total} buckets have lost the majority of their replicas for good: datacenters were replaced before others had joined. Only an export brings their records back")]
    private partial void LogBucketsLost(int lost, int total);
}
