namespace OrleansStore.Verification.Files;

/// <summary>The content of a file: the segment of a put, followed by those of appends. Immutable, and compared by value.</summary>
/// <param name="Before">The content before the last append, or null.</param>
/// <param name="Last">The last segment.</param>
internal sealed record FileContent(FileContent? Before, FileSegment Last)
{
    public long Size { get; } = (Before?.Size ?? 0) + Last.Length;

    public FileSegment First => Before?.First ?? Last;

    /// <summary>Returns the position of the first wrong byte in the file, or null if all are right.</summary>
    /// <param name="offset">The position of <paramref name="bytes"/> in the file. They must not extend beyond <see cref="Size"/>.</param>
    /// <param name="bytes">The bytes that were read.</param>
    public long? FindWrongByte(long offset, ReadOnlySpan<byte> bytes)
    {
        var start = Size - Last.Length;
        var earlier = (int)Math.Clamp(start - offset, 0, bytes.Length);
        if (earlier > 0 && Before!.FindWrongByte(offset, bytes[..earlier]) is { } wrong)
        {
            return wrong;
        }

        var own = bytes[earlier..];
        var right = own.IsEmpty ? 0 : own.CommonPrefixLength(Last.GetBytes((int)(offset + earlier - start), own.Length));
        return right == own.Length ? null : offset + earlier + right;
    }

    public override string ToString() => Before is null ? $"{Last}" : $"{Before} + {Last}";
}
