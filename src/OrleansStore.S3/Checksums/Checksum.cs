namespace OrleansStore.S3.Checksums;

/// <summary>The checksum of an object or a part.</summary>
/// <param name="Algorithm">The algorithm.</param>
/// <param name="Value">The value in base64. A composite checksum ends with a hyphen and the number of parts.</param>
internal sealed record Checksum(ChecksumAlgorithm Algorithm, string Value)
{
    public const string Composite = "COMPOSITE";
    public const string FullObject = "FULL_OBJECT";

    /// <summary><see cref="Composite"/> or <see cref="FullObject"/>.</summary>
    public string Type => Value.Contains('-', StringComparison.Ordinal) ? Composite : FullObject;

    /// <summary>The value without the number of parts.</summary>
    public string BareValue => Value.Split('-')[0];

    /// <summary>Returns the checksum of the parts' checksums.</summary>
    public static Checksum Compose(ChecksumAlgorithm algorithm, IReadOnlyCollection<Checksum> parts)
    {
        using var running = new RunningChecksum(algorithm);
        foreach (var part in parts)
        {
            running.Append(Convert.FromBase64String(part.Value));
        }

        return new(algorithm, $"{running.Finish().Value}-{parts.Count}");
    }

    /// <summary>Returns the CRC of all bytes of the parts, without reading them.</summary>
    public static Checksum Combine(ChecksumAlgorithm algorithm, IEnumerable<(Checksum Checksum, long Size)> parts) =>
        algorithm.ToChecksum(parts.Aggregate(0UL, (crc, part) => algorithm.Crc!.Combine(crc, part.Checksum.ToNumber(), part.Size)));

    /// <summary>Whether a client's value names this checksum. Some clients leave out the number of parts.</summary>
    public bool Matches(string value) => Value == value || Value.StartsWith(value + "-", StringComparison.Ordinal);

    private ulong ToNumber() => Convert.FromBase64String(Value).Aggregate(0UL, static (number, next) => (number << 8) | next);
}
