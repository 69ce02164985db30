using System.Globalization;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Contents;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Objects;

/// <summary>Describes the attributes of an object in XML.</summary>
internal static class DescriptionHandler
{
    private const string AttributesHeader = "x-amz-object-attributes";

    private static readonly string[] Attributes = ["ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize"];

    public static async Task GetAttributesAsync(S3Exchange exchange)
    {
        var wanted = exchange.Headers.GetCommaSeparatedValues(AttributesHeader);
        if (wanted.Length == 0 || wanted.Except(Attributes).Any())
        {
            throw S3Error.InvalidArgument.With($"The header {AttributesHeader} must list some of {string.Join(", ", Attributes)}.");
        }

        using var opened = await exchange.OpenTargetAsync();
        var file = opened.Info;
        if (Conditions.Of(exchange.Headers).IsChanged(file))
        {
            throw Conditions.Unmet();
        }

        XElement?[] all =
        [
            Element("ETag", ObjectAttributes.TagOf(file)),
            ObjectAttributes.ChecksumOf(file.Attributes) is { } checksum
                ? Element("Checksum", Element(checksum.Algorithm.Element, checksum.BareValue), Element("ChecksumType", checksum.Type))
                : null,
            wanted.Contains("ObjectParts") ? await DescribePartsAsync(exchange, opened) : null,
            Element("StorageClass", "STANDARD"),
            Element("ObjectSize", file.Size),
        ];
        ObjectHeaders.WriteValidators(exchange.Response.Headers, file);
        await exchange.AnswerAsync(Element("GetObjectAttributesResponse", all.Where(each => each is not null && wanted.Contains(each.Name.LocalName))));
    }

    /// <summary>Returns a page of the parts; null unless the object was uploaded in parts through S3.</summary>
    private static async Task<XElement?> DescribePartsAsync(S3Exchange exchange, OpenedFile opened)
    {
        if (!opened.Info.HasLayout || !opened.Info.Attributes.EntityTag.Contains('-', StringComparison.Ordinal))
        {
            return null;
        }

        var marker = NumberOf(exchange, "x-amz-part-number-marker") ?? 0;
        var limit = Math.Min(NumberOf(exchange, "x-amz-max-parts") ?? FileLimits.MaxPageItems, FileLimits.MaxPageItems);
        var sizes = await ObjectAttributes.GetPartSizesAsync(opened, exchange.Aborted);
        var page = sizes.Select(static (size, index) => (Number: index + 1, Size: size)).Skip(marker).Take(limit).ToList();
        return Element(
            "ObjectParts",
            Element("PartsCount", sizes.Length),
            Element("PartNumberMarker", marker),
            Element("NextPartNumberMarker", page.LastOrDefault().Number),
            Element("MaxParts", limit),
            Element("IsTruncated", page.Count > 0 && page[^1].Number < sizes.Length),
            page.Select(static part => Element("Part", Element("PartNumber", part.Number), Element("Size", part.Size))));
    }

    private static int? NumberOf(S3Exchange exchange, string header) =>
        (string?)exchange.Headers[header] is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw S3Error.InvalidArgument.With($"The header {header} must be a whole number from 0 to {int.MaxValue}.");
}
