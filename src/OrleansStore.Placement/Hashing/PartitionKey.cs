namespace OrleansStore.Placement.Hashing;

/// <summary>
/// The part of a key that determines its bucket. It is the text between the first <c>{</c> and the next <c>}</c> if that is not empty, and otherwise the whole
/// key.
/// </summary>
/// <remarks>
/// <para>Keys with the same partition key share a bucket, so a single-bucket transaction can change them together. For example, <c>cart/{42}/lines</c>,
/// <c>cart/{42}/total</c> and the plain key <c>42</c> share a bucket.</para>
/// <para>Only the first <c>{</c> counts: <c>{}a{b}</c> is taken whole, and in <c>{{a}}</c> the partition key is <c>{a</c>. The bytes 0x7B and
/// 0x7D occur in no multi-byte UTF-8 sequence, so text is never cut inside a character.</para>
/// </remarks>
public static class PartitionKey
{
    /// <summary>Whether all keys that begin with a prefix have the same partition key, so that they share a bucket.</summary>
    /// <param name="prefix">The common prefix of the keys.</param>
    public static bool IsNamedBy(ReadOnlySpan<byte> prefix) => Of(prefix).Length < prefix.Length;

    /// <summary>Returns the part of <paramref name="key"/> that is hashed: a slice of the same memory, nothing is copied.</summary>
    /// <param name="key">Any bytes. The result is empty only for an empty key, which callers cannot write.</param>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> key) => KeyPlacement.PartitionKeyOf(key);
}
