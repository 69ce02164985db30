using System.Buffers.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>The fact that a document has some values in one build of an index. Immutable.</summary>
internal sealed class IndexEntry(ReadOnlyMemory<byte> collection, StoreKey key)
{
    // The zero byte, the length of the id, and the hash.
    private const int TailBytes = 2 + IndexKeys.HashBytes;

    public ReadOnlyMemory<byte> Collection => collection;

    /// <summary>The key of the entry's record, which has no value.</summary>
    public StoreKey Key => key;

    public UInt128 Build => BinaryPrimitives.ReadUInt128BigEndian(key.Bytes.Span[1..]);

    public ReadOnlyMemory<byte> Id => IdOf(key.Bytes);

    public ReadOnlyMemory<byte> Values => key.Bytes[IndexKeys.BuildPrefixBytes..^(TailBytes + Id.Length)];

    public StoreKey Document => CollectionName.DocumentOf(collection.Span, Id.Span);

    /// <summary>The claim of the values, which is used only if they are exclusive.</summary>
    public ClaimId Claim => field ??= ClaimId.Of(collection.Span, Build, Values.Span);

    /// <summary>The key of the record that voids the tickets for this entry up to some time.</summary>
    public StoreKey FenceKey => IndexKeys.Of([(byte)IndexRecord.Fence, .. key.Bytes.Span[1..]]);

    /// <summary>Creates an entry of a document whose id is within its limits.</summary>
    public static IndexEntry Of(StoreKey document, UInt128 build, ReadOnlySpan<byte> values)
    {
        var id = CollectionName.IdOf(document).Span;
        byte[] key = [.. IndexKeys.PrefixOf(IndexRecord.Entry, build), .. values, .. id, 0, (byte)(id.Length - 1), 0, 0];
        return new IndexEntry(CollectionName.OfDocument(document), IndexKeys.Place(key, document));
    }

    /// <summary>Returns the id at the end of an entry's key, or of a position in a scan.</summary>
    public static ReadOnlyMemory<byte> IdOf(ReadOnlyMemory<byte> key) => key[^(TailBytes + 1 + key.Span[^(1 + IndexKeys.HashBytes)])..^TailBytes];

    /// <summary>Returns the entry that another document would have for the same values.</summary>
    public IndexEntry For(ReadOnlySpan<byte> id) => Of(CollectionName.DocumentOf(collection.Span, id), Build, Values.Span);
}
