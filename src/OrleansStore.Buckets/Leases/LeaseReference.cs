using System.Buffers.Binary;

namespace OrleansStore.Buckets.Leases;

/// <summary>
/// The record that registers a lease in a bucket other than its owning bucket. Only outbox messages from the owning bucket create and delete it. They are
/// applied in order, so it never reappears after the lease has ended.
/// </summary>
/// <remarks>Its key is <c>'R' 1 | lease id 16</c> in the system namespace. It is not assigned to a bucket by its hash.
/// <para>If one command cannot remove all documents of an ended lease, it leaves a reference that is due. That one accepts no records, and its expiry removes
/// the next documents.</para></remarks>
internal static class LeaseReference
{
    private const byte Tag = (byte)'R';
    private const int KeyBytes = 1 + 16;

    public static StoreKey KeyOf(LeaseId lease)
    {
        var key = new byte[KeyBytes];
        key[0] = Tag;
        BinaryPrimitives.WriteUInt128BigEndian(key.AsSpan(1), lease.Value);
        return new StoreKey(NamespaceId.System, key);
    }

    /// <summary>Parses a key in the system namespace. Returns false if it is not a lease reference.</summary>
    public static bool TryRead(ReadOnlySpan<byte> key, out LeaseId lease)
    {
        var isReference = key.Length == KeyBytes && key[0] == Tag;
        lease = isReference ? new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(key[1..])) : default;
        return isReference;
    }
}
