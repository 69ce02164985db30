using System.Collections.Immutable;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Records;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Objects;

/// <summary>The ETag and the checksum of objects and parts, and their stored form.</summary>
/// <remarks>An ETag is stored without quotes. A checksum is stored as its algorithm, a space and its value.</remarks>
internal static class ObjectAttributes
{
    public const string ChecksumTypeHeader = "x-amz-checksum-type";

    /// <summary>Returns the ETag of a file, without quotes.</summary>
    public static string TagOf(StoreFileInfo file) => EntityTags.Of(file);

    /// <summary>Returns the number of parts that the ETag states; null for an object that was put whole.</summary>
    public static string? PartCountOf(StoreFileInfo file) => TagOf(file).Split('-') is [_, var count] ? count : null;

    /// <summary>Returns the sizes of the parts. If the ETag states one part, that is the whole object, whatever another interface has appended.</summary>
    public static async ValueTask<ImmutableArray<long>> GetPartSizesAsync(OpenedFile file, CancellationToken cancellationToken) =>
        PartCountOf(file.Info) is null or "1" ? [file.Info.Size] : await file.GetPartSizesAsync(cancellationToken);

    public static string Quote(string tag) => $"\"{tag}\"";

    public static string Format(Checksum? checksum) => checksum is null ? "" : $"{checksum.Algorithm.Name} {checksum.Value}";

    public static Checksum? ChecksumOf(ProtocolAttributes attributes) =>
        attributes.Checksum.Split(' ') is [var name, var value] && ChecksumAlgorithm.Find(name) is { } algorithm ? new(algorithm, value) : null;

    /// <summary>Hands a body to the store, which asks for its ETag and checksum after the last byte.</summary>
    /// <param name="body">The body.</param>
    /// <param name="attributes">The other attributes to store.</param>
    public static FileBody ToFileBody(this VerifiedBody body, ProtocolAttributes attributes) => new(body)
    {
        Length = body.Claims.Length,
        Complete = _ => new(attributes with { EntityTag = Convert.ToHexStringLower(body.Md5), Checksum = Format(body.Checksum) }),
    };

    /// <summary>Writes the checksum of a whole object with its type, if it has one.</summary>
    public static void WriteChecksum(IHeaderDictionary headers, ProtocolAttributes attributes)
    {
        if (ChecksumOf(attributes) is { } checksum)
        {
            (headers[checksum.Algorithm.Header], headers[ChecksumTypeHeader]) = (checksum.Value, checksum.Type);
        }
    }

    /// <summary>Returns the elements for the ETag and the checksum of a whole object.</summary>
    public static XElement?[] Describe(StoreFileInfo file) =>
        [.. Describe(file.Attributes with { EntityTag = TagOf(file) }), S3Xml.Optional("ChecksumType", ChecksumOf(file.Attributes)?.Type)];

    /// <summary>Returns the elements for the ETag and the checksum of a part.</summary>
    public static XElement?[] Describe(ProtocolAttributes part) =>
        [S3Xml.Element("ETag", Quote(part.EntityTag)), ChecksumOf(part) is { } checksum ? S3Xml.Element(checksum.Algorithm.Element, checksum.Value) : null];
}
