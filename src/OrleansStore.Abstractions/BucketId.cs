using System.Globalization;

namespace OrleansStore;

/// <summary>
/// Identifies a bucket, which is a slice of a keyspace's hash space. The id consists of the top bits of the 64-bit key hash and a split count.
/// </summary>
/// <remarks>On disk and wire a bucket id is its <see cref="Packed"/> form, 8 bytes little-endian, so that a later split needs no new format.</remarks>
/// <param name="Number">The top log2(bucket count) + <paramref name="SplitGeneration"/> bits of the key hash.</param>
/// <param name="SplitGeneration">The number of times that the slice was halved since the store was created; currently always 0.</param>
public readonly record struct BucketId(uint Number, byte SplitGeneration = 0) : IComparable<BucketId>
{
    private const int NumberBits = 32;
    private const int GenerationBits = 8;
    private const int KeyspaceBits = 23;

    /// <summary>The keyspace that the slice belongs to.</summary>
    public KeyspaceId Keyspace { get; init; }

    /// <summary>
    /// The id as one number: <see cref="Keyspace"/> in bits 40 to 62, <see cref="SplitGeneration"/> in bits 32 to 39, <see cref="Number"/> in bits 0 to 31; the
    /// last bit is 0.
    /// </summary>
    public ulong Packed => ((ulong)Keyspace.Value << (NumberBits + GenerationBits)) | ((ulong)SplitGeneration << NumberBits) | Number;

    /// <summary>Reads a packed id.</summary>
    /// <param name="packed">A value of <see cref="Packed"/>.</param>
    /// <param name="id">The id, if the result is true.</param>
    /// <returns>False if the reserved bit is set.</returns>
    public static bool TryUnpack(ulong packed, out BucketId id)
    {
        id = new BucketId((uint)packed, (byte)(packed >> NumberBits))
        {
            Keyspace = new KeyspaceId((uint)(packed >> (NumberBits + GenerationBits)) & KeyspaceId.MaxValue)
        };
        return packed >> (NumberBits + GenerationBits + KeyspaceBits) == 0;
    }

    /// <summary>Compares by <see cref="Packed"/>.</summary>
    public static bool operator <(BucketId left, BucketId right) => left.Packed < right.Packed;

    /// <summary>Compares by <see cref="Packed"/>.</summary>
    public static bool operator >(BucketId left, BucketId right) => left.Packed > right.Packed;

    /// <summary>Compares by <see cref="Packed"/>.</summary>
    public static bool operator <=(BucketId left, BucketId right) => left.Packed <= right.Packed;

    /// <summary>Compares by <see cref="Packed"/>.</summary>
    public static bool operator >=(BucketId left, BucketId right) => left.Packed >= right.Packed;

    /// <inheritdoc/>
    public int CompareTo(BucketId other) => Packed.CompareTo(other.Packed);

    /// <inheritdoc/>
    public bool Equals(BucketId other) => Packed == other.Packed;

    /// <summary>A hash that is the same in every process.</summary>
    public override int GetHashCode() => Packed.GetHashCode();

    /// <summary>
    /// Returns the number in decimal, with the prefix <c>keyspace:</c> outside the default keyspace and the suffix <c>/generation</c> after a split.
    /// </summary>
    public override string ToString()
    {
        var text = SplitGeneration == 0
            ? Number.ToString(CultureInfo.InvariantCulture)
            : string.Create(CultureInfo.InvariantCulture, $"{Number}/{SplitGeneration}");
        return Keyspace == KeyspaceId.Default ? text : $"{Keyspace}:{text}";
    }
}
