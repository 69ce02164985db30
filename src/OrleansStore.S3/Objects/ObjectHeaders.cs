using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Names;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Tags;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Objects;

/// <summary>The headers that are stored with an object and returned with it.</summary>
internal static class ObjectHeaders
{
    private const string MetadataPrefix = "x-amz-meta-";
    private const string OverridePrefix = "response-";

    private static readonly string[] Stored = ["cache-control", "content-disposition", "content-encoding", "content-language", "expires"];

    /// <summary>The query parameters that replace a header in the response to a read.</summary>
    public static string[] OverrideParameters { get; } = [.. Stored.Append("content-type").Select(static name => OverridePrefix + name)];

    /// <summary>Reads the description of a new object.</summary>
    public static FileDescription Read(IHeaderDictionary headers)
    {
        var (metadata, stored, size) = (new Dictionary<string, string>(), new Dictionary<string, string>(), 0);
        foreach (var (header, values) in headers)
        {
            if (header.StartsWith(MetadataPrefix, StringComparison.OrdinalIgnoreCase))
            {
                var (name, value) = (header[MetadataPrefix.Length..].ToLowerInvariant(), values.ToString());
                metadata[name] = value;
                size += name.Length + Encoding.UTF8.GetByteCount(value);
            }
        }

        foreach (var name in Stored)
        {
            if ((name == "content-encoding" ? WithoutFraming(headers[name].ToString()) : headers[name].ToString()) is { Length: > 0 } value)
            {
                stored[name] = Checked(name, value);
            }
        }

        if ((string?)headers[TagSet.Header] is { } tagging && TagSet.Parse(tagging).Format() is { } tags)
        {
            stored[TagSet.Header] = tags;
        }

        if (CannedAcl.Of(headers) is { } acl)
        {
            stored[CannedAcl.Header] = acl;
        }

        var described = new FileDescription { ContentType = headers.ContentType.ToString(), Metadata = metadata, Attributes = new() { Headers = stored } };
        return size <= FileLimits.MaxMetadataBytes
            ? described with { Protection = ObjectLockHeaders.Read(headers) }
            : throw S3Error.MetadataTooLarge.With($"The names and values of the metadata have {size} bytes, but the limit is {FileLimits.MaxMetadataBytes}.");
    }

    /// <summary>Writes the headers that tell a cache whether its copy is current. A response with status 304 has only these.</summary>
    public static void WriteValidators(IHeaderDictionary headers, StoreFileInfo file)
    {
        headers.ETag = ObjectAttributes.Quote(ObjectAttributes.TagOf(file));
        headers.LastModified = file.Modified.ToString("r", CultureInfo.InvariantCulture);
        headers.CacheControl = file.Attributes.Headers.GetValueOrDefault("cache-control");
        headers.Expires = file.Attributes.Headers.GetValueOrDefault("expires");
    }

    /// <summary>Writes the stored headers and the metadata, and then the replacements that the query asks for.</summary>
    public static void Write(IHeaderDictionary headers, StoreFileInfo file, S3Target target)
    {
        headers.ContentType = file.ContentType.Length > 0 ? file.ContentType : "binary/octet-stream";
        (headers.AcceptRanges, headers.XContentTypeOptions) = ("bytes", "nosniff");
        foreach (var (name, value) in file.Attributes.Headers)
        {
            if (name == TagSet.Header)
            {
                headers["x-amz-tagging-count"] = TagSet.Parse(value).Count.ToString(CultureInfo.InvariantCulture);
            }
            else if (Stored.Contains(name))
            {
                headers[name] = value;
            }
        }

        // Like S3, we use the encoding of RFC 2047 for values that are not printable ASCII.
        foreach (var (name, value) in file.Metadata)
        {
            headers[MetadataPrefix + name] =
                value.AsSpan().ContainsAnyExceptInRange(' ', '~') ? $"=?UTF-8?B?{Convert.ToBase64String(Encoding.UTF8.GetBytes(value))}?=" : value;
        }

        foreach (var parameter in OverrideParameters)
        {
            if (target[parameter] is { } value)
            {
                headers[parameter[OverridePrefix.Length..]] = Checked(parameter, value);
            }
        }
    }

    private static string Checked(string name, string value) => value.Any(static character => char.IsControl(character) && character != '\t')
        ? throw S3Error.InvalidArgument.With($"The value of {name} has a control character, which a header cannot have.")
        : value;

    private static string WithoutFraming(string encodings) => encodings.Length == 0
        ? encodings
        : string.Join(',', encodings.Split(',').Where(static each => !each.Trim().Equals("aws-chunked", StringComparison.OrdinalIgnoreCase))).Trim();
}
