using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// The operating system's random source. Production uses it for store ids and incarnations, which must never repeat, even across processes. Safe for concurrent
/// use.
/// </summary>
public sealed class CryptographicRandomSource : IRandomSource
{
    /// <inheritdoc/>
    public ulong NextUInt64()
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        RandomNumberGenerator.Fill(bytes);
        return BinaryPrimitives.ReadUInt64LittleEndian(bytes);
    }
}
