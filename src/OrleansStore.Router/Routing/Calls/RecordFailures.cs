using OrleansStore.Indexes;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Turns the status of a read or write that was not served into the error of the request that needed it.</summary>
internal static class RecordFailures
{
    public static StoreException Of(ReadStatus status) => status switch
    {
        ReadStatus.Throttled => Throttled(),
        ReadStatus.Compacted => new(ErrorCode.Compacted, "The history of the keyspace no longer has that version of the file."),
        _ => Unavailable(),
    };

    public static StoreException Of(WriteResult result) => result.Status is WriteStatus.DuplicateValue or WriteStatus.InvalidDocument
        ? new(result.Status == WriteStatus.DuplicateValue ? ErrorCode.DuplicateValue : ErrorCode.InvalidDocument, IndexRefusal.Describe(result))
        : Of(result.Status);

    public static StoreException Of(WriteStatus status) => status switch
    {
        WriteStatus.Throttled => Throttled(),
        WriteStatus.OutcomeUnknown or WriteStatus.RequestExpired => new(
            ErrorCode.OutcomeUnknown, "The write may or may not take effect. Repeat it with the same idempotency key, or read the data.", isTransient: true),
        WriteStatus.DiskFull => new(ErrorCode.DiskFull, "The free disk space is below the reserve. Nothing changed. Delete data or add space.", true),
        WriteStatus.MemoryFull => new(ErrorCode.MemoryFull, "The memory of the store is used up. Nothing changed. Delete data or add memory.", true),
        WriteStatus.QuotaExceeded => new(
            ErrorCode.QuotaExceeded, "The keyspace has used up its quota. Nothing changed. Delete data, including old versions of files, or raise the quota."),
        WriteStatus.LockLost => new(ErrorCode.LockLost, "The lock that protects the write has been lost. Nothing changed."),
        WriteStatus.LeaseEnded => new(ErrorCode.LeaseEnded, "The lease has ended. Nothing changed."),
        WriteStatus.LeaseLimit => new(ErrorCode.LeaseLimit, $"The lease has {StoreLimits.MaxLeaseRecords} records in one bucket. Nothing changed."),
        WriteStatus.KeyspaceDeleting => new(ErrorCode.KeyspaceDeleting, "The keyspace is being deleted. Nothing changed."),
        _ => Unavailable(),
    };

    private static StoreException Throttled() => new(ErrorCode.Throttled, "The store is at a limit. Try again in a moment.", isTransient: true);

    private static StoreException Unavailable() =>
        new(ErrorCode.Unavailable, "No majority of the datacenters that hold the data answered in time. Try again.", isTransient: true);
}
