using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansStore.S3.Checksums;

/// <summary>One of the checksums that S3 verifies and stores with an object.</summary>
internal sealed class ChecksumAlgorithm
{
    public const string HeaderPrefix = "x-amz-checksum-";

    public static readonly ChecksumAlgorithm Crc32 = new("CRC32", 4, new ReflectedCrc(0xEDB88320, 32));
    public static readonly ChecksumAlgorithm Crc32C = new("CRC32C", 4, new ReflectedCrc(0x82F63B78, 32));
    public static readonly ChecksumAlgorithm Crc64Nvme = new("CRC64NVME", 8, new ReflectedCrc(0x9A6C9329AC4BC9B5, 64));
    public static readonly ChecksumAlgorithm Sha1 = new("SHA1", SHA1.HashSizeInBytes, crc: null);
    public static readonly ChecksumAlgorithm Sha256 = new("SHA256", SHA256.HashSizeInBytes, crc: null);
    public static readonly IReadOnlyList<ChecksumAlgorithm> All = [Crc32, Crc32C, Crc64Nvme, Sha1, Sha256];

    private ChecksumAlgorithm(string name, int size, ReflectedCrc? crc) =>
        (Name, Header, Element, Size, Crc) = (name, HeaderPrefix + name.ToLowerInvariant(), "Checksum" + name, size, crc);

    public string Name { get; }

    /// <summary>The header or trailer that carries a value.</summary>
    public string Header { get; }

    /// <summary>The XML element that carries a value.</summary>
    public string Element { get; }

    /// <summary>The length of a value in bytes.</summary>
    public int Size { get; }

    /// <summary>The arithmetic of a CRC; null for a cryptographic hash.</summary>
    public ReflectedCrc? Crc { get; }

    public static ChecksumAlgorithm? Find(string name) => All.FirstOrDefault(each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    public static ChecksumAlgorithm? FindByHeader(string header) =>
        header.StartsWith(HeaderPrefix, StringComparison.OrdinalIgnoreCase) ? Find(header[HeaderPrefix.Length..]) : null;

    /// <summary>Returns a CRC as S3 writes it: big-endian, in base64.</summary>
    public Checksum ToChecksum(ulong crc)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, crc);
        return new(this, Convert.ToBase64String(bytes[^Size..]));
    }
}
