namespace OrleansStore.Placement.Hashing;

/// <summary>The hashes that a bucket holds after some splits.</summary>
/// <remarks>
/// A founding bucket is numbered by the top bits of its hashes. When <c>N</c> buckets double, bucket <c>p</c> keeps the hashes whose next bit is 0, and its
/// child <c>p + N</c> takes the others. So the numbers stay dense, and no bucket ever changes its number.
/// </remarks>
/// <param name="Number">The number of the bucket.</param>
/// <param name="FoundingBits">The logarithm of the keyspace's first bucket count.</param>
/// <param name="Splits">The number of doublings that the bucket or its ancestors have passed.</param>
internal readonly record struct HashRange(uint Number, byte FoundingBits, byte Splits)
{
    public const int MaxBits = 16;

    /// <summary>The number of top bits that all its hashes share.</summary>
    public int Bits => FoundingBits + Splits;

    public bool IsValid => Bits <= MaxBits && Number >> Bits == 0;

    /// <summary>Those bits as a number, which is the bucket's place in the order of hashes.</summary>
    public uint Position
    {
        get
        {
            var position = Number & ((1u << FoundingBits) - 1);
            for (int bit = FoundingBits; bit < Bits; bit++)
            {
                position = (position << 1) | ((Number >> bit) & 1);
            }

            return position;
        }
    }

    /// <summary>Returns the place of its lowest hash among a number of equal parts of all hashes.</summary>
    public int PlaceAmong(BucketCount parts) => (int)(((ulong)Position << parts.Log2) >> Bits);

    /// <summary>The half that the bucket keeps at its next split.</summary>
    public HashRange Kept => this with { Splits = (byte)(Splits + 1) };

    /// <summary>The half that it gives away.</summary>
    public HashRange Child => Kept with { Number = Number + (1u << Bits) };

    public static HashRange Of(KeyHash hash, byte foundingBits, byte splits)
    {
        var number = (uint)(hash.Value >> 1 >> (63 - foundingBits));
        for (int bit = foundingBits; bit < foundingBits + splits; bit++)
        {
            number |= (uint)((hash.Value >> (63 - bit)) & 1) << bit;
        }

        return new HashRange(number, foundingBits, splits);
    }

    public bool Contains(NamespaceId space, ReadOnlySpan<byte> key) => Bits == 0 || Of(KeyHash.Of(space, key), FoundingBits, Splits) == this;

    // The generated method would print the halves, and their halves, until the stack overflows.
    public override string ToString() => $"bucket {Number} of {1 << FoundingBits} founding ones, after {Splits} splits";
}
