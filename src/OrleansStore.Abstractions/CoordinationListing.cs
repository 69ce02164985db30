using System.Buffers.Binary;

namespace OrleansStore;

/// <summary>Turns scans of the system records into pages of locks and leases.</summary>
/// <remarks>A position is the system key at which the next scan starts. A page may be short, or empty, and still have a next position.</remarks>
internal static class CoordinationListing
{
    // More bytes than the fence and the nonce that follow the name in the key of a queue entry.
    private const int BeyondEntryBytes = (2 * sizeof(ulong)) + 1;

    /// <summary>The key prefix of the queue entries of all locks.</summary>
    public static ReadOnlyMemory<byte> LockPrefix { get; } = "L"u8.ToArray();

    /// <summary>The key prefix of all leases.</summary>
    public static ReadOnlyMemory<byte> LeasePrefix { get; } = "E{"u8.ToArray();

    /// <summary>Returns the scan for a page of locks. Scanning a queue entry is not a keep-alive.</summary>
    public static ScanRequest ScanLocks(ReadOnlyMemory<byte> position) =>
        new(NamespaceId.System, LockPrefix, position, limit: ScanRequest.MaxLimit, includeValues: false);

    /// <summary>Returns the scan for a page of leases.</summary>
    public static ScanRequest ScanLeases(ReadOnlyMemory<byte> position) => new(NamespaceId.System, LeasePrefix, position, limit: ScanRequest.MaxLimit);

    /// <summary>Returns the lock names in a scanned page that start with a prefix, and the next position, which is null at the end.</summary>
    public static (List<StoreKey> Names, byte[]? Next) SelectLocks(IEnumerable<StoreRecord> records, byte[]? next, ReadOnlyMemory<byte> prefix, int limit)
    {
        List<StoreKey> names = [];
        byte[] afterQueue = [];
        foreach (var key in records.Select(static record => record.Key).Where(LockToken.IsPlace))
        {
            if (key.Bytes.Span.SequenceCompareTo(afterQueue) < 0)
            {
                continue;
            }

            if (names.Count == limit)
            {
                return (names, afterQueue);
            }

            afterQueue = [.. LockToken.LineOf(key).Span, .. Enumerable.Repeat(byte.MaxValue, BeyondEntryBytes)];
            if (LockToken.OfKey(key).Name is var name && name.Bytes.Span.StartsWith(prefix.Span))
            {
                names.Add(name);
            }
        }

        // The scan may have ended inside the queue of the last lock.
        return (names, next is not null && next.AsSpan().SequenceCompareTo(afterQueue) < 0 ? afterQueue : next);
    }

    /// <summary>
    /// Returns the first position, from a next position of <see cref="SelectLocks"/> on, at which a lock with the prefix can be. It reveals neither the name of
    /// another lock nor a token.
    /// </summary>
    public static byte[] SkipToPrefix(byte[] position, ReadOnlySpan<byte> prefix)
    {
        const int headerBytes = 1 + sizeof(ushort);
        var length = BinaryPrimitives.ReadUInt16BigEndian(position.AsSpan(1));
        var name = position.AsSpan(headerBytes, length);
        if (name.StartsWith(prefix))
        {
            return LockToken.TryGetName(position, out _) ? position[..(headerBytes + length)] : position;
        }

        // Locks are ordered by the length of their names first.
        length = (ushort)Math.Max(prefix.Length, name.SequenceCompareTo(prefix) < 0 ? length : length + 1);
        return [position[0], (byte)(length >> 8), (byte)(length & 0xFF), .. prefix];
    }

    /// <summary>Returns the leases in a scanned page, and the next position, which is null at the end.</summary>
    public static (List<(LeaseId Id, TimeSpan TimeToLive)> Leases, byte[]? Next) SelectLeases(IEnumerable<StoreRecord> records, byte[]? next, int limit)
    {
        List<(LeaseId Id, TimeSpan TimeToLive)> leases = [];
        foreach (var record in records)
        {
            if (!LeaseId.TryRead(record.Key, out var lease, out var rest) || !rest.IsEmpty)
            {
                continue;
            }

            if (leases.Count == limit)
            {
                return (leases, record.Key.Bytes.ToArray());
            }

            leases.Add((lease, LeaseState.TimeToLiveOf(record.Value.Span)));
        }

        return (leases, next);
    }
}
