using System.Globalization;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Objects;

/// <summary>The conditions of a deletion: the usual ones, and the exact size and time of modification.</summary>
internal sealed record DeleteConditions(Conditions Usual, long? Size, long? UnixSeconds)
{
    public const string SizeHeader = "x-amz-if-match-size";
    public const string TimeHeader = "x-amz-if-match-last-modified-time";

    public bool IsEmpty => Usual == default && Size is null && UnixSeconds is null;

    public static DeleteConditions Of(IHeaderDictionary headers) =>
        Parse(Conditions.Of(headers) with { ModifiedSince = null }, headers[SizeHeader], headers[TimeHeader]);

    public static DeleteConditions Of(XElement listed) =>
        Parse(new(listed.Text("ETag"), NoneMatch: null), listed.Text("Size"), listed.Text("LastModifiedTime"));

    public void Require(StoreFileInfo file)
    {
        Usual.Require(file);
        if ((Size is { } size && size != file.Size) || (UnixSeconds is { } seconds && seconds != file.Modified.ToUnixTimeSeconds()))
        {
            throw Conditions.Unmet();
        }
    }

    // A malformed condition must not turn into an unconditional deletion.
    private static DeleteConditions Parse(Conditions usual, string? size, string? time) => new(
        usual,
        size is null ? null
            : long.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes
            : throw S3Error.InvalidArgument.With("The size in the condition must be a whole number."),
        time is null ? null
            : DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date) ? date.ToUnixTimeSeconds()
            : throw S3Error.InvalidArgument.With("The time in the condition must be a date."));
}
