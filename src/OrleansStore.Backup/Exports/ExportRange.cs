namespace OrleansStore.Backup.Exports;

/// <summary>The keys of an export. An empty bound is no bound.</summary>
/// <param name="Prefix">The prefix of all keys.</param>
/// <param name="Start">The first key.</param>
/// <param name="End">The key after the last one.</param>
internal sealed record ExportRange(ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)
{
    private ReadOnlySpan<byte> First => Start.Span.SequenceCompareTo(Prefix.Span) > 0 ? Start.Span : Prefix.Span;

    /// <summary>Returns the greatest possible key before the range, because a cut is read after a key. Null stands for the start of a bucket.</summary>
    public StoreKey? KeyBefore(NamespaceId space)
    {
        if (First is [] or [0])
        {
            return space == NamespaceId.Default ? null : Greatest(new NamespaceId(space.Value - 1), []);
        }

        return First.Length > space.MaxKeyBytes ? new StoreKey(space, First[..space.MaxKeyBytes].ToArray())
            : First[^1] == 0 ? new StoreKey(space, First[..^1].ToArray())
            : Greatest(space, [.. First[..^1], (byte)(First[^1] - 1)]);
    }

    /// <summary>Returns whether a key after <see cref="KeyBefore"/> is in the range. If it is not, no later one is.</summary>
    public bool Reaches(NamespaceId space, StoreKey key) =>
        key.Namespace == space && key.Bytes.Span.StartsWith(Prefix.Span) && (End.IsEmpty || key.Bytes.Span.SequenceCompareTo(End.Span) < 0);

    private static StoreKey Greatest(NamespaceId space, byte[] start) =>
        new(space, (byte[])[.. start, .. Enumerable.Repeat(byte.MaxValue, space.MaxKeyBytes - start.Length)]);
}
