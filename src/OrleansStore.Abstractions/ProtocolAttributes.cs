using System.Collections.ObjectModel;

namespace OrleansStore;

/// <summary>What the S3 front stores with a file, an upload or a part. The file system does not interpret it.</summary>
internal sealed record ProtocolAttributes
{
    public static readonly ProtocolAttributes None = new();

    /// <summary>The entity tag; empty for none. An append removes it.</summary>
    public string EntityTag { get; init; } = string.Empty;

    /// <summary>The checksum with its algorithm, in a form that the front chooses; empty for none. An append removes it.</summary>
    public string Checksum { get; init; } = string.Empty;

    /// <summary>Headers that are returned with the file, such as <c>Cache-Control</c>.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Returns these attributes with one header replaced, or removed if the value is null.</summary>
    public ProtocolAttributes WithHeader(string name, string? value)
    {
        var others = Headers.Where(header => header.Key != name);
        return this with { Headers = (value is null ? others : others.Append(new(name, value))).ToDictionary() };
    }
}
