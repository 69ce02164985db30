using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace OrleansStore;

/// <summary>Identifies a lease, which is a time to live that several records share. The records are deleted when the lease ends.</summary>
/// <remarks>
/// <para>A lease is a record of <see cref="NamespaceId.System"/> in its home bucket, the bucket that its id hashes to. The keys of a lease are:</para>
/// <code>
/// 'E' 1 | '{' 1 | the id in hexadecimal 32 | '}' 1, followed by
/// nothing more      the lease; deleting this record revokes it
/// 'k' 1             no record: a linearizable read of it is a keep-alive
/// 'k' 1 | id 16 …   the same for several leases of a bucket: the first one and these; big-endian
/// 'i' 1             no record: a linearizable read of it returns a <see cref="LeaseState"/>
/// 'b' 1 | bucket 8  another bucket that has records of the lease; big-endian
/// </code>
/// </remarks>
/// <param name="Value">128 random bits.</param>
public readonly record struct LeaseId(UInt128 Value)
{
    private const byte Tag = (byte)'E';
    private const int TextLength = 32;
    private const int KeyBytes = TextLength + 3;
    private const int IdBytes = 16;
    private const byte KeepAliveTag = (byte)'k';
    private const byte StateTag = (byte)'i';
    private const byte BucketTag = (byte)'b';

    /// <summary>The maximum number of leases that one key names for their keep-alive.</summary>
    public const int MaxInKeepAliveKey = 1 + ((StoreLimits.MaxKeyBytes - KeyBytes - 1) / IdBytes);

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789abcdef");

    /// <summary>The key of the lease's record.</summary>
    public StoreKey Key => KeyWith([]);

    /// <summary>The keep-alive key. A linearizable read of it renews the lease and returns its record, or no record if the lease has ended.</summary>
    public StoreKey KeepAliveKey => KeyWith([KeepAliveTag]);

    /// <summary>
    /// Returns the keep-alive key for several leases with the same home bucket. Decode the result of reading it with <see cref="LeaseState.ReadKept"/>.
    /// </summary>
    /// <param name="leases">From 1 to <see cref="MaxInKeepAliveKey"/> leases.</param>
    public static StoreKey KeepAliveKeyOf(ReadOnlySpan<LeaseId> leases)
    {
        ArgumentOutOfRangeException.ThrowIfZero(leases.Length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(leases.Length, MaxInKeepAliveKey);
        var suffix = new byte[1 + ((leases.Length - 1) * IdBytes)];
        suffix[0] = KeepAliveTag;
        for (var i = 1; i < leases.Length; i++)
        {
            BinaryPrimitives.WriteUInt128BigEndian(suffix.AsSpan(1 + ((i - 1) * IdBytes)), leases[i].Value);
        }

        return leases[0].KeyWith(suffix);
    }

    /// <summary>The key whose linearizable read returns a <see cref="LeaseState"/> without renewing the lease.</summary>
    public StoreKey StateKey => KeyWith([StateTag]);

    /// <summary>The key prefix of the records that list the buckets with records of this lease.</summary>
    public StoreKey BucketsPrefix => KeyWith([BucketTag]);

    /// <summary>The owner that a record attached to this lease carries.</summary>
    public RecordOwner Owner => new(RecordOwnerKind.Lease, Value);

    /// <summary>Returns the key that registers a bucket as having records of the lease.</summary>
    public StoreKey KeyOf(BucketId bucket)
    {
        Span<byte> suffix = stackalloc byte[1 + sizeof(ulong)];
        suffix[0] = BucketTag;
        BinaryPrimitives.WriteUInt64BigEndian(suffix[1..], bucket.Packed);
        return KeyWith(suffix);
    }

    /// <summary>Reads the text that <see cref="ToString"/> writes.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out LeaseId lease)
    {
        lease = default;
        if (text.Length != TextLength || text.ContainsAnyExcept(Digits)
            || !UInt128.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value))
        {
            return false;
        }

        lease = new LeaseId(value);
        return true;
    }

    /// <summary>Whether a key is that of a lease's record.</summary>
    public static bool IsLease(StoreKey key) => TryRead(key, out _, out var rest) && rest.IsEmpty;

    /// <summary>Whether a key is a lease's <see cref="KeepAliveKey"/>.</summary>
    public static bool IsKeepAlive(StoreKey key, out LeaseId lease) => TryRead(key, out lease, out var rest) && rest is [KeepAliveTag];

    /// <summary>Whether a key is one that <see cref="KeepAliveKeyOf"/> gives for several leases.</summary>
    public static bool AreKeepAlives(StoreKey key, out ImmutableArray<LeaseId> leases)
    {
        leases = [];
        if (!TryRead(key, out var first, out var rest) || rest.Length <= 1 || rest[0] != KeepAliveTag || (rest.Length - 1) % IdBytes != 0)
        {
            return false;
        }

        var all = ImmutableArray.CreateBuilder<LeaseId>(1 + (rest.Length / IdBytes));
        all.Add(first);
        for (rest = rest[1..]; !rest.IsEmpty; rest = rest[IdBytes..])
        {
            all.Add(new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(rest)));
        }

        leases = all.MoveToImmutable();
        return true;
    }

    /// <summary>Whether a key is a lease's <see cref="StateKey"/>.</summary>
    public static bool IsState(StoreKey key, out LeaseId lease) => TryRead(key, out lease, out var rest) && rest is [StateTag];

    /// <summary>Whether a key registers a bucket as having records of a lease.</summary>
    public static bool IsBucket(StoreKey key, out LeaseId lease, out BucketId bucket)
    {
        bucket = default;
        return TryRead(key, out lease, out var rest) && rest.Length == 1 + sizeof(ulong) && rest[0] == BucketTag
            && BucketId.TryUnpack(BinaryPrimitives.ReadUInt64BigEndian(rest[1..]), out bucket);
    }

    /// <summary>Whether a key belongs to a lease.</summary>
    /// <param name="key">The key.</param>
    /// <param name="lease">The lease, if the result is true.</param>
    /// <param name="rest">The bytes after the key of the lease itself.</param>
    public static bool TryRead(StoreKey key, out LeaseId lease, out ReadOnlySpan<byte> rest)
    {
        lease = default;
        rest = default;
        var bytes = key.Bytes.Span;
        if (key.Namespace != NamespaceId.System || bytes.Length < KeyBytes || bytes[0] != Tag || bytes[1] != (byte)'{' || bytes[KeyBytes - 1] != (byte)'}')
        {
            return false;
        }

        Span<char> text = stackalloc char[TextLength];
        Encoding.Latin1.GetChars(bytes.Slice(2, TextLength), text);
        rest = bytes[KeyBytes..];
        return TryParse(text, out lease);
    }

    /// <summary>The id as 32 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture);

    private StoreKey KeyWith(ReadOnlySpan<byte> suffix)
    {
        var key = new byte[KeyBytes + suffix.Length];
        (key[0], key[1], key[KeyBytes - 1]) = (Tag, (byte)'{', (byte)'}');
        Encoding.ASCII.GetBytes(ToString(), key.AsSpan(2));
        suffix.CopyTo(key.AsSpan(KeyBytes));
        return new StoreKey(NamespaceId.System, key);
    }
}
