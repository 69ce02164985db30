using System.Buffers.Binary;
using System.Buffers.Text;
using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>Identifies an entry in the wait queue of a lock. The holder sends the token with each write that the lock protects.</summary>
/// <remarks>
/// <para>The entry (a "place" in member names) is a record of <see cref="NamespaceId.System"/> in the bucket of the lock's name. Its key is:</para>
/// <code>
/// big-endian, so that the entries of one lock are adjacent and in order of arrival
/// 'L' 1 | length n of the name 2 (1..512) | name n | fence 8 | nonce 8
/// </code>
/// <para>A request has no fence yet and uses 0. If both numbers are 0, the key names the lock itself.</para>
/// </remarks>
public readonly struct LockToken : IEquatable<LockToken>
{
    private const byte Tag = (byte)'L';
    private const int HeaderBytes = 3;
    private const int EntrySuffixBytes = 2 * sizeof(ulong);

    /// <summary>Creates a token.</summary>
    /// <param name="name">
    /// The lock's name: a key of the default namespace, at most <see cref="StoreLimits.MaxLockNameBytes"/> long. The lock lives in the bucket of that key.
    /// </param>
    /// <param name="fence">The revision at which the queue entry was created; <see cref="Revision.None"/> in a request.</param>
    /// <param name="nonce">
    /// A number that the caller chooses and keeps for all attempts of a request. It is needed because a wiped store may issue the same fence again.
    /// </param>
    /// <exception cref="ArgumentException">The name is not a valid lock name.</exception>
    public LockToken(StoreKey name, Revision fence, ulong nonce)
    {
        if (name.IsDefault || name.Namespace != NamespaceId.Default || name.Bytes.Length > StoreLimits.MaxLockNameBytes)
        {
            throw new ArgumentException(
                $"The name of a lock must be a key in the default namespace with at most {StoreLimits.MaxLockNameBytes} bytes.", nameof(name));
        }

        Name = name;
        Fence = fence;
        Nonce = nonce;
    }

    /// <summary>The lock's name.</summary>
    public StoreKey Name { get; }

    /// <summary>The fencing token. A later holder always has a higher one, even after the lock was free and after restarts.</summary>
    public Revision Fence { get; }

    /// <summary>Distinguishes holders whose fences are equal by chance, and lets the store find the keyspace of the lock.</summary>
    public ulong Nonce { get; }

    /// <summary>The key of the queue entry's record.</summary>
    public StoreKey Key
    {
        get
        {
            var name = Name.Bytes.Span;
            var key = new byte[HeaderBytes + name.Length + EntrySuffixBytes];
            key[0] = Tag;
            BinaryPrimitives.WriteUInt16BigEndian(key.AsSpan(1), (ushort)name.Length);
            name.CopyTo(key.AsSpan(HeaderBytes));
            BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(HeaderBytes + name.Length), Fence.Value);
            BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(HeaderBytes + name.Length + sizeof(ulong)), Nonce);
            return new StoreKey(NamespaceId.System, key);
        }
    }

    /// <summary>Whether both tokens identify the same queue entry.</summary>
    public static bool operator ==(LockToken left, LockToken right) => left.Equals(right);

    /// <summary>Whether the tokens identify different queue entries.</summary>
    public static bool operator !=(LockToken left, LockToken right) => !left.Equals(right);

    /// <summary>The key that names a lock itself: a linearizable read of it gives a <see cref="LockState"/>.</summary>
    /// <exception cref="ArgumentException">The name is not a valid lock name.</exception>
    public static StoreKey KeyOf(StoreKey name) => new LockToken(name, Revision.None, 0).Key;

    /// <summary>Whether a key is an entry in the wait queue of a lock.</summary>
    public static bool IsPlace(StoreKey key) => key.Namespace == NamespaceId.System && TryGetName(key.Bytes.Span, out _);

    /// <summary>Whether a key of <see cref="NamespaceId.System"/> belongs to a lock.</summary>
    /// <param name="key">The key's bytes.</param>
    /// <param name="name">The lock's name, a slice of <paramref name="key"/>, if the result is true.</param>
    public static bool TryGetName(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> name)
    {
        var isPlace = key.Length > HeaderBytes + EntrySuffixBytes && key[0] == Tag
            && BinaryPrimitives.ReadUInt16BigEndian(key[1..]) == key.Length - HeaderBytes - EntrySuffixBytes
            && key.Length <= HeaderBytes + StoreLimits.MaxLockNameBytes + EntrySuffixBytes;
        name = isPlace ? key[HeaderBytes..^EntrySuffixBytes] : default;
        return isPlace;
    }

    /// <summary>Returns the key prefix that all queue entries of the lock share.</summary>
    public static ReadOnlyMemory<byte> LineOf(StoreKey place) => place.Bytes[..^EntrySuffixBytes];

    /// <summary>Parses the key of a queue entry.</summary>
    /// <exception cref="ArgumentException">The key is not the key of a queue entry.</exception>
    public static LockToken OfKey(StoreKey key)
    {
        if (!IsPlace(key))
        {
            throw new ArgumentException("The key is not the key of a lock.", nameof(key));
        }

        var place = key.Bytes.Span[^EntrySuffixBytes..];
        var fence = new Revision(BinaryPrimitives.ReadUInt64BigEndian(place));
        return new LockToken(
            new StoreKey(NamespaceId.Default, key.Bytes[HeaderBytes..^EntrySuffixBytes]), fence, BinaryPrimitives.ReadUInt64BigEndian(place[sizeof(ulong)..]));
    }

    /// <summary>Reads the text that <see cref="ToString"/> writes.</summary>
    /// <returns>False if the text is not the token of a holder.</returns>
    public static bool TryParse(string? text, out LockToken token)
    {
        token = default;
        if (text is null || text.Length > 4 * StoreLimits.MaxLockNameBytes || !Base64Url.IsValid(text))
        {
            return false;
        }

        var bytes = Base64Url.DecodeFromChars(text);
        if (!TryGetName(bytes, out _))
        {
            return false;
        }

        token = OfKey(new StoreKey(NamespaceId.System, bytes));
        return token.Fence != Revision.None && token.ToString() == text;
    }

    /// <summary>Reads tokens that are separated by commas, as in the variable <c>OSTORE_LOCK</c> under nested locks.</summary>
    /// <returns>False if an element is not the token of a holder, or if there are more than <see cref="StoreLimits.MaxLocksPerWrite"/>.</returns>
    public static bool TryParseList(string? text, out ImmutableArray<LockToken> tokens)
    {
        tokens = [];
        var parsed = ImmutableArray.CreateBuilder<LockToken>();

        // With too many elements the last one keeps its commas, which no token has.
        foreach (var element in (text ?? string.Empty).Split(',', StoreLimits.MaxLocksPerWrite))
        {
            if (!TryParse(element, out var token))
            {
                return false;
            }

            parsed.Add(token);
        }

        tokens = parsed.DrainToImmutable();
        return true;
    }

    /// <inheritdoc/>
    public bool Equals(LockToken other) => Name == other.Name && Fence == other.Fence && Nonce == other.Nonce;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is LockToken other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked((int)Nonce ^ (int)Fence.Value);

    /// <summary>The token as text without characters that a URL, a shell or JSON would escape.</summary>
    public override string ToString() => Name.IsDefault ? string.Empty : Base64Url.EncodeToString(Key.Bytes.Span);
}
