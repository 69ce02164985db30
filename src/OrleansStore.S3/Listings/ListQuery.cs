using System.Xml.Linq;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Targets;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Listings;

/// <summary>The parameters that all lists of a bucket share.</summary>
/// <param name="target">The request.</param>
/// <param name="limitParameter">The name of the parameter that limits the page.</param>
internal sealed class ListQuery(S3Target target, string limitParameter)
{
    private readonly string _directory = target.Object.Directory;

    private readonly string? _encoding = target["encoding-type"] is null or "url"
        ? target["encoding-type"]
        : throw S3Error.InvalidArgument.With("The only value of encoding-type is url.");

    public string Prefix { get; } = target["prefix"] ?? "";

    public string Delimiter { get; } = target["delimiter"] ?? "";

    /// <summary>The limit that the client asked for, which the response repeats.</summary>
    public int RequestedLimit { get; } = target.Number(limitParameter) ?? FileLimits.MaxPageItems;

    public int Limit => Math.Min(RequestedLimit, FileLimits.MaxPageItems);

    /// <summary>The bucket and the prefix.</summary>
    public ObjectName Scope => target.Object with { Key = Prefix };

    public string PathOf(string key) => _directory + key;

    public string KeyOf(string path) => path[_directory.Length..];

    /// <summary>Returns an element that holds a key or a part of one, in the requested encoding; null if the text is.</summary>
    public XElement? Text(string element, string? text) => Optional(element, _encoding is null || text is null ? text : UriText.EncodePath(text));

    /// <summary>Returns the elements with which every page describes its delimiter, its encoding and its end.</summary>
    public XElement?[] Describe(bool isTruncated) =>
        [Text("Delimiter", Delimiter.Length > 0 ? Delimiter : null), Optional("EncodingType", _encoding), Element("IsTruncated", isTruncated)];

    public IEnumerable<XElement> CommonPrefixes(IEnumerable<string> paths) => paths.Select(path => Element("CommonPrefixes", Text("Prefix", KeyOf(path))));
}
