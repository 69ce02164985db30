namespace OrleansStore.Tables;

/// <summary>Enumerates entries in ascending or descending key order. The spans are valid until the next move.</summary>
/// <remarks>A cursor holds no pin and no file. Disposing of it only returns its buffers to a pool, so it may be abandoned.</remarks>
internal interface ITableCursor : IDisposable
{
    ReadOnlySpan<byte> Key { get; }

    /// <summary>The value. A large one is read when it is first requested, so this can fail as a move does.</summary>
    ReadOnlySpan<byte> Value { get; }

    /// <summary>The number of removed keys that the cursor has passed.</summary>
    long Skipped { get; }

    bool MoveNext();

    /// <summary>Returns false unless the value has separated parts. Its <i>outline</i> has undefined bytes in their place, and needs no read.</summary>
    bool TryGetOutline(out ReadOnlySpan<byte> outline);
}
