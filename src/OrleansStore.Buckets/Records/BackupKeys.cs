namespace OrleansStore.Buckets.Records;

/// <summary>The few small records that a backup writes. They are accepted in a shortage of disk space or memory, when a backup is needed most.</summary>
internal static class BackupKeys
{
    public const string LockName = "orleansstore/backup";

    public static readonly StoreKey Lock = StoreKey.FromText(LockName);

    /// <summary>The prefix of the system records that say which targets have been used.</summary>
    public static ReadOnlySpan<byte> TargetPrefix => "A{backup-targets}"u8;

    public static bool IsWrittenBy(Operation operation) => operation.Key.Namespace == NamespaceId.System
        && (operation.Kind == OperationKind.Lock ? LockToken.OfKey(operation.Key).Name == Lock : operation.Key.Bytes.Span.StartsWith(TargetPrefix));
}
