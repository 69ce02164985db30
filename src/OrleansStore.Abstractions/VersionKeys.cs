using System.Buffers.Binary;

namespace OrleansStore;

/// <summary>The keys of <see cref="NamespaceId.Versions"/>: the path, the byte 0 and the inverted number, so the newest version comes first.</summary>
/// <remarks>The record under <see cref="VersionId.Null"/> is no version. Its value is the suffix of the key of the path's old null version.</remarks>
internal static class VersionKeys
{
    public const int SuffixBytes = 1 + sizeof(ulong);

    public const int MaxBytes = FileLimits.MaxPathBytes + SuffixBytes;

    public static StoreKey Of(ReadOnlyMemory<byte> path, VersionId id)
    {
        var key = new byte[path.Length + SuffixBytes];
        path.CopyTo(key);
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(^sizeof(ulong)), ~id.Value);
        return new StoreKey(NamespaceId.Versions, key);
    }

    public static VersionId IdOf(ReadOnlySpan<byte> key) => key.Length < SuffixBytes ? VersionId.Null : new(~BinaryPrimitives.ReadUInt64BigEndian(key[^8..]));

    /// <summary>Returns the path in the key of a version or a name.</summary>
    public static ReadOnlySpan<byte> PathOf(ReadOnlySpan<byte> key) => key.IndexOf((byte)0) is >= 0 and var end ? key[..end] : key;

    /// <inheritdoc cref="PathOf(ReadOnlySpan{byte})"/>
    public static ReadOnlyMemory<byte> PathOf(ReadOnlyMemory<byte> key) => key[..PathOf(key.Span).Length];

    /// <summary>Returns the name that a version belongs to. Any other key is returned as it is.</summary>
    public static StoreKey NameOf(StoreKey key) => key.Namespace == NamespaceId.Versions ? new(NamespaceId.Files, PathOf(key.Bytes)) : key;

    /// <summary>Returns the names that can have versions in a range. Any other range is returned as it is.</summary>
    public static KeyRange NamesOf(KeyRange range) => range.Namespace == NamespaceId.Versions
        ? new(NamespaceId.Files, PathOf(range.Start), range.End[..Math.Min(range.End.Length, PathOf(range.End).Length + 1)])
        : range;
}
