using System.IO.Hashing;

namespace OrleansStore.Buckets.Commands;

/// <summary>A 128-bit hash of a request's content. It distinguishes a retry from a different request with the same id.</summary>
/// <remarks>Two XXH64 with different seeds. A caller who constructs a collision makes two of its own requests share an answer, and nothing else.</remarks>
internal readonly record struct Fingerprint(UInt128 Value)
{
    public const int Bytes = 16;

    private const long HighSeed = 0x4F72_6C65_616E_7331;
    private const long LowSeed = 0x4F72_6C65_616E_7332;

    public static Fingerprint Of(ReadOnlySpan<byte> content) =>
        new(new UInt128(XxHash64.HashToUInt64(content, HighSeed), XxHash64.HashToUInt64(content, LowSeed)));
}
