using System.Buffers.Binary;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Buckets.Identity;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Service.Routing.Sessions;

/// <summary>Gives each user its own request ids. A caller sees its own id, and the buckets see a hash of that id and the user.</summary>
/// <remarks>
/// All datacenters and releases must compute the same ids, so this never changes. H is SHA-256 of the user id (8 bytes, big-endian) and the input:
/// <code>
/// session         its 48 bits of time | the last 80 of the first 128 bits of H(session id, 16 bytes big-endian)
/// version 7 UUID  its time and version | the other bits from H(key), with the variant digit f
/// other key       "~user~" | the first 128 bits of H(key) in hexadecimal
/// </code>
/// The ids of callers that are not authenticated stay as they are, unless a key has the form of a hashed one. Such a key is hashed with the user id 0.
/// </remarks>
/// <param name="UserId">The id of the user; 0 for callers that are not authenticated.</param>
internal readonly record struct RequestScope(ulong UserId)
{
    private const string KeyMarker = "~user~";
    private const int IdBytes = 16;
    private const int TimeBytes = 6;
    private const int UuidLength = 36;
    private const int VariantOffset = 19;

    /// <summary>Returns the scope of the user that the principal had when it was authenticated. The mode does not matter.</summary>
    public static RequestScope Of(ClaimsPrincipal principal) => new(InternalPrincipal.UserIdOf(principal));

    /// <summary>Returns the scope of the puts of a batch in one slot of a growing keyspace. It applies before the scope of the user.</summary>
    /// <remarks>Several slots share a bucket, which remembers one result for each id. The scope is that of the user id 2^63 - 1 - slot.</remarks>
    public static RequestScope OfSlot(StoreKey key) =>
        new((ulong)long.MaxValue - KeyHash.Of(key.Namespace, key.Bytes.Span).BucketOf(new BucketCount(SplitPlan.Slots)).Number);

    /// <summary>Returns the scope of the documents of a batch that are one write. It is that of the user id 2^62 + first * 2^16 + count.</summary>
    public static RequestScope OfPart(int first, int count) => new((1UL << 62) + ((ulong)first << 16) + (ulong)count);

    public RequestIdentity Apply(RequestIdentity identity) => new(Apply(identity.Id), identity.AnsweredUpTo) { IsPerSlot = identity.IsPerSlot };

    public RequestId Apply(RequestId id) =>
        id.Key is { } key ? (UserId != 0 || LooksHashed(key) ? RequestId.ForKey(Hash(key)) : id)
        : UserId != 0 && id.Form == RequestIdForm.Session ? RequestId.ForSession(Apply(id.Session), id.Sequence)
        : id;

    public SessionId Apply(SessionId session)
    {
        if (UserId == 0)
        {
            return session;
        }

        Span<byte> bytes = stackalloc byte[IdBytes];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, session.Value);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Hash(bytes, hash);
        bytes[..TimeBytes].CopyTo(hash);
        return new SessionId(BinaryPrimitives.ReadUInt128BigEndian(hash));
    }

    private static bool LooksHashed(string key) => key.StartsWith(KeyMarker, StringComparison.Ordinal)
        || (key.Length == UuidLength && key[VariantOffset] == 'f' && TimeBasedKey.MadeAt(key) is not null);

    private string Hash(string key)
    {
        Span<byte> bytes = stackalloc byte[RequestId.MaxKeyLength];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Hash(bytes[..Encoding.ASCII.GetBytes(key, bytes)], hash);
        if (TimeBasedKey.MadeAt(key) is not { } made)
        {
            return KeyMarker + Convert.ToHexStringLower(hash[..IdBytes]);
        }

        BinaryPrimitives.WriteInt64BigEndian(bytes, made.UnixMilliseconds);
        bytes[(sizeof(long) - TimeBytes)..sizeof(long)].CopyTo(hash);
        hash[6] = (byte)(0x70 | (hash[6] & 0x0F));
        hash[8] |= 0xF0;
        return new Guid(hash[..IdBytes], bigEndian: true).ToString("D");
    }

    private void Hash(ReadOnlySpan<byte> input, Span<byte> hash)
    {
        Span<byte> message = stackalloc byte[sizeof(ulong) + RequestId.MaxKeyLength];
        BinaryPrimitives.WriteUInt64BigEndian(message, UserId);
        input.CopyTo(message[sizeof(ulong)..]);
        SHA256.HashData(message[..(sizeof(ulong) + input.Length)], hash);
    }
}
