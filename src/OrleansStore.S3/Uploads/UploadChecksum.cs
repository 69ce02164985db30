using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Objects;

namespace OrleansStore.S3.Uploads;

/// <summary>The checksum that the parts of an upload have, and how the object's checksum is made of them.</summary>
/// <param name="Algorithm">The algorithm.</param>
/// <param name="Type"><see cref="Checksum.Composite"/> or <see cref="Checksum.FullObject"/>.</param>
internal sealed record UploadChecksum(ChecksumAlgorithm Algorithm, string Type)
{
    public const string AlgorithmHeader = "x-amz-checksum-algorithm";

    /// <summary>The form in which the upload stores it: that of a checksum, with the type in place of the value.</summary>
    public string Stored => ObjectAttributes.Format(new Checksum(Algorithm, Type));

    public static UploadChecksum? Of(FileUploadInfo upload) =>
        ObjectAttributes.ChecksumOf(upload.Attributes) is { } stored ? new(stored.Algorithm, stored.Value) : null;

    /// <summary>Reads the choice of a request that begins an upload; null if it makes none.</summary>
    public static UploadChecksum? Read(IHeaderDictionary headers) =>
        (ChecksumAlgorithm.Find(headers[AlgorithmHeader].ToString()), ((string?)headers[ObjectAttributes.ChecksumTypeHeader])?.ToUpperInvariant()) switch
        {
            (null, null) => null,
            ({ } algorithm, null or Checksum.Composite) when algorithm != ChecksumAlgorithm.Crc64Nvme => new(algorithm, Checksum.Composite),
            ({ Crc: not null } algorithm, null or Checksum.FullObject) => new(algorithm, Checksum.FullObject),
            _ => throw S3Error.InvalidRequest.With(
                $"The checksum type {Checksum.FullObject} needs a CRC as its {AlgorithmHeader}, and {Checksum.Composite} any algorithm except CRC64NVME."),
        };

    /// <summary>Returns the checksum of the object.</summary>
    public Checksum Combine(IReadOnlyList<FilePartInfo> parts)
    {
        var checksums = parts.Select(part => ObjectAttributes.ChecksumOf(part.Attributes) is { } checksum && checksum.Algorithm == Algorithm
            ? checksum
            : throw S3Error.InvalidRequest.With($"Part {part.Number} was sent without the checksum {Algorithm.Name}.")).ToList();
        return Type == Checksum.Composite
            ? Checksum.Compose(Algorithm, checksums)
            : Checksum.Combine(Algorithm, checksums.Zip(parts, static (checksum, part) => (checksum, part.Size)));
    }
}
