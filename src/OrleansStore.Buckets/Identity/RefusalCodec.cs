using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Identity;

/// <summary>Encodes the details of a refused document as fields: key, index, reason and holder. There are no bytes if there are no details.</summary>
internal static class RefusalCodec
{
    public const int MaxBytes = (2 * StoreLimits.MaxKeyBytes) + IndexLimits.MaxIndexNameLength + (3 * MaxReasonLength) + 8;

    private const int MaxReasonLength = 300;

    /// <summary>Cuts a sentence, which may quote a long path, to the length that is stored.</summary>
    public static string Shorten(string reason) => reason.Length <= MaxReasonLength ? reason
        : string.Concat(reason.AsSpan(0, MaxReasonLength - (char.IsLowSurrogate(reason[MaxReasonLength - 1]) ? 2 : 1)), "…");

    public static byte[] Encode(IndexRefusal? refusal) => refusal is null ? []
        : new FieldWriter().Bytes(refusal.Document.Bytes.Span).Text(refusal.Index).Text(refusal.Reason).Bytes(refusal.Holder.GetValueOrDefault().Bytes.Span)
            .ToArray();

    /// <exception cref="CorruptionException">The bytes are invalid.</exception>
    public static IndexRefusal? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new FieldReader(bytes.ToArray());
        return bytes.IsEmpty ? null
            : new IndexRefusal(ReadKey(reader) ?? throw new CorruptionException("A refusal has no key."), reader.Text(), reader.Text(), ReadKey(reader));
    }

    private static StoreKey? ReadKey(FieldReader reader) =>
        reader.Bytes() is { Length: > 0 and <= StoreLimits.MaxKeyBytes } key ? new StoreKey(NamespaceId.Default, key) : default(StoreKey?);
}
