using System.Buffers.Binary;

namespace OrleansStore.Storage.Databases;

/// <summary>Identifies a claim of one run of a silo. An id is never reused after its claim has ended.</summary>
internal readonly record struct ClaimId(Guid Value)
{
    /// <summary>Generates an id. The random source must not repeat values, even across processes.</summary>
    public static ClaimId Draw(IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, random.NextUInt64());
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], random.NextUInt64());
        return new ClaimId(new Guid(bytes));
    }
}
