using System.Buffers.Binary;

namespace OrleansStore.Buckets.Identity;

/// <summary>Reads the creation time from idempotency keys that are version 7 UUIDs (RFC 9562, section 5.7).</summary>
/// <remarks>
/// A queue may redeliver a message after hours. The bucket has evicted its key by then, and without the creation time it would apply the old write over newer
/// data.
/// </remarks>
public static class TimeBasedKey
{
    private const int TimeBytes = 6;
    private const int Version = 7;

    /// <summary>Returns the creation time of a key; null if the key is not a version 7 UUID.</summary>
    public static WallTime? MadeAt(string? key)
    {
        if (!Guid.TryParseExact(key, "D", out var id) || id.Version != Version)
        {
            return null;
        }

        Span<byte> bytes = stackalloc byte[2 + 16];
        id.TryWriteBytes(bytes[2..], bigEndian: true, out _);
        return new WallTime(BinaryPrimitives.ReadInt64BigEndian(bytes[..(2 + TimeBytes)]));
    }
}
