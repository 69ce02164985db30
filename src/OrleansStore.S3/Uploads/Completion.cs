using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Uploads;

/// <summary>What a request to complete an upload states about its parts and the whole object.</summary>
internal sealed class Completion
{
    private const int MinPartBytes = 5 * 1024 * 1024;

    private readonly List<XElement> _listed;
    private readonly IHeaderDictionary _headers;

    /// <exception cref="S3Exception">The document does not list parts in rising order.</exception>
    public Completion(XElement? document, IHeaderDictionary headers)
    {
        (_listed, _headers) = (document?.Children("Part").ToList() ?? [], headers);
        Numbers = [.. _listed.Select(static part => int.TryParse(part.Text("PartNumber"), CultureInfo.InvariantCulture, out var number) ? number : -1)];
        if (_listed.Count is 0 or > FileLimits.MaxParts || Numbers.Contains(-1) || _listed.Exists(static part => part.Text("ETag") is null))
        {
            throw S3Error.MalformedXml.With($"The request must list 1 to {FileLimits.MaxParts} parts, each with a PartNumber and an ETag.");
        }

        if (Numbers.Zip(Numbers.Skip(1)).Any(static pair => pair.First >= pair.Second))
        {
            throw S3Error.InvalidPartOrder.With("The parts must be listed in the rising order of their numbers, each once.");
        }
    }

    public ImmutableArray<int> Numbers { get; }

    /// <summary>Compares the stored parts that have the <see cref="Numbers"/> with the request, and returns the attributes of the object.</summary>
    public ProtocolAttributes Verify(FileUploadInfo upload, ImmutableArray<FilePartInfo> parts)
    {
        foreach (var (part, listed) in parts.Zip(_listed))
        {
            VerifyPart(part, listed);
        }

        if (parts.SkipLast(1).FirstOrDefault(static part => part.Size < MinPartBytes) is { } small)
        {
            throw S3Error.EntityTooSmall.With($"Part {small.Number} has {small.Size} bytes, but every part except the last needs {MinPartBytes}.");
        }

        var size = parts.Sum(static part => part.Size).ToString(CultureInfo.InvariantCulture);
        if ((string?)_headers["x-amz-mp-object-size"] is { } stated && stated != size)
        {
            throw S3Error.InvalidRequest.With($"The parts have {size} bytes, but x-amz-mp-object-size is {stated}.");
        }

#pragma warning disable CA5351 // S3 defines ETags by MD5. They do not protect against an attacker.
        var md5 = MD5.HashData([.. parts.SelectMany(static part => Convert.FromHexString(part.Attributes.EntityTag))]);
#pragma warning restore CA5351
        return upload.Attributes with
        {
            EntityTag = $"{Convert.ToHexStringLower(md5)}-{parts.Length}",
            Checksum = ObjectAttributes.Format(VerifyChecksum(upload, parts)),
        };
    }

    private static void VerifyPart(FilePartInfo part, XElement listed)
    {
        // A part that was sent through another interface has no ETag.
        var tag = part.Attributes.EntityTag;
        if (tag.Length == 0 || !tag.Equals(listed.Text("ETag")!.Trim().Trim('"'), StringComparison.OrdinalIgnoreCase))
        {
            throw S3Error.InvalidPart.With($"Part {part.Number} has the ETag \"{tag}\", which is not the listed one.");
        }

        var stored = ObjectAttributes.ChecksumOf(part.Attributes);
        foreach (var algorithm in ChecksumAlgorithm.All)
        {
            if (listed.Text(algorithm.Element) is { Length: > 0 } value && stored != new Checksum(algorithm, value))
            {
                throw S3Error.InvalidPart.With($"Part {part.Number} was not sent with the listed {algorithm.Name}.");
            }
        }
    }

    private Checksum? VerifyChecksum(FileUploadInfo upload, ImmutableArray<FilePartInfo> parts)
    {
        // A client may state a checksum without having announced it, if it has sent one with every part.
        var stated = BodyClaims.ReadChecksum(_headers);
        var kind = UploadChecksum.Of(upload)
            ?? (stated is null ? null : new(stated.Algorithm, stated.Algorithm.Crc is null ? Checksum.Composite : stated.Type));
        if (kind?.Combine(parts) is not { } actual)
        {
            return null;
        }

        var isOtherType = (string?)_headers[ObjectAttributes.ChecksumTypeHeader] is { } type && !type.Equals(actual.Type, StringComparison.OrdinalIgnoreCase);
        return isOtherType || (stated is not null && (stated.Algorithm != actual.Algorithm || !actual.Matches(stated.Value)))
            ? throw S3Error.BadDigest.With($"The parts have the {actual.Type} {actual.Algorithm.Name} {actual.Value}, but the request states another checksum.")
            : actual;
    }
}
