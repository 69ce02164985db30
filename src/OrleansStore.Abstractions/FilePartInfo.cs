namespace OrleansStore;

/// <summary>Describes a part of an upload that has arrived whole.</summary>
/// <param name="Number">The number, from 1 to <see cref="FileLimits.MaxParts"/>.</param>
/// <param name="Size">The length in bytes.</param>
/// <param name="Crc32C">The CRC-32C checksum of its bytes.</param>
/// <param name="Modified">When the part arrived.</param>
public sealed record FilePartInfo(int Number, long Size, uint Crc32C, DateTimeOffset Modified)
{
    /// <summary>The random id of the attempt that sent the part, which is in the keys of its blocks. It is never 0.</summary>
    internal ulong Id { get; init; }

    /// <summary>The least number of synced copies of any of its blocks when they were written; 0 for an empty part.</summary>
    internal int Durability { get; init; }

    internal ProtocolAttributes Attributes { get; init; } = ProtocolAttributes.None;
}
