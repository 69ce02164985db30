using System.Xml.Linq;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Xml;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Tags;

/// <summary>The tags of an object or a bucket, in the order of their keys.</summary>
internal sealed class TagSet
{
    /// <summary>The header of a request, and the name under which an object stores its tags in the same form.</summary>
    public const string Header = "x-amz-tagging";
    public const string Root = "Tagging";
    public const int MaxOfObject = 10;
    public const int MaxOfBucket = 50;

    private const int MaxKeyLength = 128;
    private const int MaxValueLength = 256;

    private readonly SortedList<string, string> _tags = new(StringComparer.Ordinal);

    private TagSet(IEnumerable<(string Key, string Value)> tags, int limit)
    {
        foreach (var (key, value) in tags)
        {
            if (key.Length is 0 or > MaxKeyLength || value.Length > MaxValueLength || (key + value).Any(char.IsControl))
            {
                throw S3Error.InvalidTag.With($"A tag has a key of 1 to {MaxKeyLength} and a value of up to {MaxValueLength} printable characters.");
            }

            if (!_tags.TryAdd(key, value) || _tags.Count > limit)
            {
                throw S3Error.InvalidTag.With($"There can be up to {limit} tags, each with a different key.");
            }
        }
    }

    public int Count => _tags.Count;

    public static TagSet Of(StoreFileInfo file) => Parse(file.Attributes.Headers.GetValueOrDefault(Header, ""));

    /// <summary>Reads the tags of an object in the form of a query.</summary>
    public static TagSet Parse(string text) => new(UriText.DecodeQuery(text), MaxOfObject);

    public static TagSet Read(XElement document, int limit) =>
        ReadChildren(document.WithOnly("TagSet").One("TagSet")?.WithOnly("Tag") ?? throw document.Lacks("TagSet"), limit);

    public static TagSet ReadChildren(XElement parent, int limit) => new(
        parent.Children("Tag").Select(static tag => (tag.WithOnly("Key", "Value").OneText("Key") ?? "", tag.OneText("Value") ?? "")), limit);

    public bool IsSubsetOf(TagSet other) => _tags.All(tag => other._tags.GetValueOrDefault(tag.Key) == tag.Value);

    /// <summary>Returns the form that <see cref="Parse"/> reads; null if there are no tags.</summary>
    public string? Format() => Count == 0 ? null : string.Join('&', _tags.Select(static tag => $"{UriText.Encode(tag.Key)}={UriText.Encode(tag.Value)}"));

    public XElement Describe() =>
        Element(Root, Element("TagSet", _tags.Select(static tag => Element("Tag", Element("Key", tag.Key), Element("Value", tag.Value)))));
}
