namespace OrleansStore.Buckets.Records;

/// <summary>
/// The system records whose changes take no revision and stay out of the history, from feature level 3. Clients of etcd expect that only changes of their keys
/// raise the revision.
/// </summary>
/// <remarks>Such a record has the revision at which the bucket was, and always version 1. Guards on it must therefore compare its value.</remarks>
internal static class SilentRecords
{
    /// <summary>Each router stores its request rate under this prefix, followed by its datacenter, a slash and a random number.</summary>
    public static ReadOnlyMemory<byte> CallersPrefix { get; } = "c{callers}"u8.ToArray();

    public static bool Include(StoreKey key, ReadOnlySpan<byte> value) => key.Namespace == NamespaceId.System
        && (LockDelay.IsKey(key) || key.Bytes.Span.StartsWith(CallersPrefix.Span) || (LocalLease.Read(value) is not null && LeaseId.IsLease(key)));
}
