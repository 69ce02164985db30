namespace OrleansStore.Storage.Tables.Format;

/// <summary>Reads the stored form of a value that has separated parts.</summary>
/// <remarks>
/// <code>
/// piece, repeated   varint    length of the inline bytes
///                   bytes     the inline bytes
///                   address   the separated part that follows them; the last piece may have none
/// </code>
/// </remarks>
internal ref struct ValuePieces(ReadOnlySpan<byte> stored)
{
    private const int MaxLengthBytes = 5;

    private readonly ReadOnlySpan<byte> _stored = stored;
    private int _position;

    public ReadOnlySpan<byte> Inline { get; private set; }

    public ValueAddress? Address { get; private set; }

    /// <summary>The position of the separated part in the whole value.</summary>
    public int PartOffset { get; private set; }

    /// <summary>Whether no further piece follows.</summary>
    public readonly bool IsLast => _position == _stored.Length;

    /// <summary>Replaces the content of a buffer with the whole value, but leaves the bytes of its separated parts undefined.</summary>
    public static ArraySegment<byte> Outline(ReadOnlySpan<byte> stored, PooledBuffer target)
    {
        target.Truncate(0);
        for (var pieces = new ValuePieces(stored); pieces.MoveNext();)
        {
            pieces.Inline.CopyTo(target.Extend(pieces.Inline.Length + (pieces.Address?.Length ?? 0)));
        }

        return target.Bytes;
    }

    public static void Append(PooledBuffer target, ReadOnlySpan<byte> inline, ValueAddress? address)
    {
        var (start, position) = (target.Length, 0);
        var piece = target.Extend(MaxLengthBytes + inline.Length + ValueAddress.MaxBytes);
        Varint.Write(piece, ref position, inline.Length);
        inline.CopyTo(piece[position..]);
        position += inline.Length;
        address?.Write(piece, ref position);
        target.Truncate(start + position);
    }

    public bool MoveNext()
    {
        if (IsLast)
        {
            return false;
        }

        var length = (int)Varint.Read(_stored, ref _position);
        Inline = _stored.Slice(_position, length);
        _position += length;
        PartOffset += (Address?.Length ?? 0) + length;
        Address = IsLast ? null : ValueAddress.Read(_stored, ref _position);
        return true;
    }
}
