using Microsoft.Extensions.Logging;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Log messages for the operator. They are never written per request, and never contain stored data.</summary>
internal static partial class SiloLog
{
    [LoggerMessage(1, LogLevel.Error, "Storage failed; every bucket of this datacenter stops until the process is restarted")]
    public static partial void LogStorageFailed(this ILogger logger, Exception reason);

    [LoggerMessage(2, LogLevel.Error, "Bucket {Bucket} stops until the process is restarted")]
    public static partial void LogBucketFailed(this ILogger logger, BucketId bucket, Exception reason);

    [LoggerMessage(3, LogLevel.Warning, "This datacenter does not lead: {Skew}")]
    public static partial void LogClockSkew(this ILogger logger, string skew);

    [LoggerMessage(4, LogLevel.Information, "This datacenter can lead again: its clock agrees with the others")]
    public static partial void LogClockAgrees(this ILogger logger);

    [LoggerMessage(5, LogLevel.Warning, "A snapshot of bucket {Bucket} failed; the bucket keeps serving and will retry")]
    public static partial void LogSnapshotNotTaken(this ILogger logger, BucketId bucket, Exception reason);

    [LoggerMessage(11, LogLevel.Warning, "This datacenter refuses writes that need space, and hands over its leaderships: {Shortage}")]
    public static partial void LogSpaceShort(this ILogger logger, string shortage);

    [LoggerMessage(12, LogLevel.Information, "This datacenter has enough disk space again and accepts writes")]
    public static partial void LogSpaceAmple(this ILogger logger);

    [LoggerMessage(13, LogLevel.Debug, "A snapshot of bucket {Bucket} waits for disk space: {Reason}")]
    public static partial void LogNoSpaceForSnapshot(this ILogger logger, BucketId bucket, string reason);

    [LoggerMessage(6, LogLevel.Warning, "An invalid payload from datacenter {Datacenter} was dropped")]
    public static partial void LogBadPayload(this ILogger logger, DatacenterId datacenter, Exception reason);

    [LoggerMessage(
        7, LogLevel.Warning, "The transfer of a snapshot of bucket {Bucket} with datacenter {Datacenter} ended early; it resumes when it is next needed")]
    public static partial void LogTransferEnded(this ILogger logger, BucketId bucket, DatacenterId datacenter, Exception reason);

    [LoggerMessage(
        6605,
        LogLevel.Warning,
        "The copy of bucket {Bucket} to silo {Silo} was interrupted {Times} times, and has {Copied} of {Bytes} bytes. "
        + "Check the link to that silo and the disks of both")]
    public static partial void LogCopyKeepsFailing(this ILogger logger, BucketId bucket, DatacenterId silo, int times, long copied, long bytes);

    [LoggerMessage(
        6606,
        LogLevel.Warning,
        "Bucket {Bucket} has dropped {Bytes} bytes of its history in all datacenters, because {Cause}. "
        + "Those changes can no longer be read or undone. Further drops of this bucket are only counted for a minute")]
    public static partial void LogHistoryDropped(this ILogger logger, BucketId bucket, long bytes, string cause);

    [LoggerMessage(9, LogLevel.Warning, "Bucket {Bucket} could not be loaded; the next request for it tries again: {Reason}")]
    public static partial void LogBucketNotLoaded(this ILogger logger, BucketId bucket, string reason);

    [LoggerMessage(
        14,
        LogLevel.Error,
        "Datacenter {Datacenter}, incarnation {Incarnation}, lacks entries of bucket {Bucket} that it had acknowledged. "
        + "Its data was put back to an earlier time, so it must join the store again")]
    public static partial void LogMemberForgot(this ILogger logger, BucketId bucket, DatacenterId datacenter, ulong incarnation);

    [LoggerMessage(
        15,
        LogLevel.Warning,
        "Memory is used up: {Used} of {Limit} MiB. Writes that grow the store are refused until you delete records or add memory. "
        + "Reads and deletes still work")]
    public static partial void LogMemoryFull(this ILogger logger, long used, long limit);

    [LoggerMessage(
        6604,
        LogLevel.Warning,
        "Too many buckets are in use: {Limit} MiB of memory are enough for {Buckets}. Requests for further buckets are refused. Add memory or silos")]
    public static partial void LogTooManyBuckets(this ILogger logger, long limit, long buckets);

    [LoggerMessage(16, LogLevel.Information, "Memory is available again: {Used} of {Limit} MiB are in use. All writes are accepted")]
    public static partial void LogMemoryFree(this ILogger logger, long used, long limit);

    [LoggerMessage(6602, LogLevel.Error, "A table of bucket {Bucket} is damaged: {Damage}. None of the damaged data was served. {Remedy} Check the disk")]
    public static partial void LogTableDamaged(this ILogger logger, BucketId bucket, string damage, string remedy);

    [LoggerMessage(6603, LogLevel.Information, "Bucket {Bucket} is repaired, and no longer uses its damaged table")]
    public static partial void LogTableRepaired(this ILogger logger, BucketId bucket);

    [LoggerMessage(10, LogLevel.Information, "Bucket {Bucket} was taken over by another process of this datacenter")]
    public static partial void LogBucketTaken(this ILogger logger, BucketId bucket);

    [LoggerMessage(18, LogLevel.Information, "The topology changed to epoch {Epoch}, with {Datacenters}")]
    public static partial void LogTopologyChanged(this ILogger logger, Epoch epoch, string datacenters);

    [LoggerMessage(
        17,
        LogLevel.Error,
        "{Lost} of {Total} buckets have lost the majority of their replicas permanently, because datacenters were replaced before others had joined. "
        + "Restore their records from an export")]
    public static partial void LogBucketsLost(this ILogger logger, int lost, int total);
}
