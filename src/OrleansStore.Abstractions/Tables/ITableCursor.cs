namespace OrleansStore.Tables;

/// <summary>Enumerates entries in ascending or descending key order. The spans are valid until the next move.</summary>
/// <remarks>A cursor holds no pin and no file. Disposing of it only returns its buffers to a pool, so it may be abandoned.</remarks>
internal interface ITableCursor : IDisposable
{
    ReadOnlySpan<byte> Key { get; }

    ReadOnlySpan<byte> Value { get; }

    /// <summary>The number of removed keys that the cursor has passed.</summary>
    long Skipped { get; }

    bool MoveNext();
}
