using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Records;

/// <summary>The few small records that a backup writes. They are accepted in a shortage of disk space or memory, when a backup is needed most.</summary>
internal static class BackupKeys
{
    /// <summary>The lock that all targets share below feature level 8. It is also the partition key of the locks of single targets.</summary>
    public const string LockName = "orleansstore/backup";

    private static readonly StoreKey Lock = StoreKey.FromText(LockName);

    /// <summary>The prefix of the system records that say which targets have been used.</summary>
    public static ReadOnlySpan<byte> TargetPrefix => "A{backup-targets}"u8;

    public static bool IsWrittenBy(Operation operation) => operation.Key.Namespace == NamespaceId.System
        && (operation.Kind == OperationKind.Lock ? IsLock(LockToken.OfKey(operation.Key).Name) : operation.Key.Bytes.Span.StartsWith(TargetPrefix));

    private static bool IsLock(StoreKey name) => PartitionKey.Of(name.Bytes.Span).SequenceEqual(Lock.Bytes.Span);
}
