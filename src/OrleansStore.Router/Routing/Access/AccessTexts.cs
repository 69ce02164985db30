using OrleansStore.Placement;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Names rights and their objects in refusals and in the audit log.</summary>
internal static class AccessTexts
{
    public static string Of(KeyRights right) => right switch
    {
        KeyRights.Read => "read",
        KeyRights.Write => "write",
        KeyRights.Lock => "lock",
        KeyRights.Enqueue => "enqueue",
        _ => throw new ArgumentOutOfRangeException(nameof(right), right, "A check takes exactly one right."),
    };

    /// <summary>Formats a key or prefix, with escapes for control characters.</summary>
    public static string Of(ReadOnlyMemory<byte> key) => key.IsEmpty ? "" : KeyDisplay.Format(new StoreKey(NamespaceId.Default, key));

    /// <summary>Returns the name of a keyspace. The name may come from a caller, and an invalid one is not repeated.</summary>
    public static string OfKeyspace(string name) => name == Keyspace.DefaultName || Keyspace.IsName(name) ? name : "(invalid name)";

    /// <summary>Returns the longest known prefix of all keys of a range that lies within a prefix.</summary>
    public static ReadOnlyMemory<byte> CommonPrefixOf(KeyRange range, ReadOnlyMemory<byte> prefix) =>
        Math.Min(range.Start.Span.CommonPrefixLength(range.End.Span), StoreLimits.MaxKeyBytes) is var length && length > prefix.Length
            ? range.Start[..length]
            : prefix[..Math.Min(prefix.Length, StoreLimits.MaxKeyBytes)];
}
