using System.Collections.ObjectModel;
using System.Text;

namespace OrleansStore.Files.Names;

/// <summary>What a caller stores with the bytes of a file.</summary>
internal sealed record FileDescription
{
    public static readonly FileDescription None = new();

    public string ContentType { get; init; } = string.Empty;

    /// <summary>The metadata, with names in lower case.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The attributes, unless the body or the commit supplies them.</summary>
    public ProtocolAttributes Attributes { get; init; } = ProtocolAttributes.None;

    /// <summary>The retention and the legal hold. With null, a new file gets the default of its directory, and an existing one keeps its own.</summary>
    public VersionStamp? Protection { get; init; }

    public static FileDescription Of(StoreFileInfo file) => new() { ContentType = file.ContentType, Metadata = file.Metadata, Attributes = file.Attributes };

    /// <summary>Describes the copy of a file. If that was written in parts, its entity tag and checksum describe the parts, which the copy lacks.</summary>
    public static FileDescription OfCopy(StoreFileInfo file) => Of(file) with
    {
        Attributes = BucketMarker.IsPath(file.Path) ? ProtocolAttributes.None : file.HasLayout ? new() { Headers = file.Attributes.Headers } : file.Attributes,
    };

    /// <summary>Returns the bytes that count towards <see cref="FileLimits.MaxAttributeBytes"/>.</summary>
    public static int LengthOf(ProtocolAttributes attributes)
    {
        var utf8 = Encoding.UTF8;
        return utf8.GetByteCount(attributes.EntityTag) + utf8.GetByteCount(attributes.Checksum)
            + attributes.Headers.Where(static header => header.Key is not (Arrival.Header or CurrentPeriods.Header or BucketMarker.VersionedSince))
                .Sum(header => utf8.GetByteCount(header.Key) + utf8.GetByteCount(header.Value));
    }

    /// <exception cref="StoreException">The attributes are too long.</exception>
    public static ProtocolAttributes Checked(ProtocolAttributes attributes, int maxBytes = FileLimits.MaxAttributeBytes)
    {
        var length = LengthOf(attributes);
        return length <= maxBytes
            ? attributes
            : throw new StoreException(ErrorCode.BadRequest, $"The stored headers have {length} bytes; at most {maxBytes} are allowed.");
    }

    /// <summary>Returns this description with one stored header replaced, or removed if the value is null.</summary>
    public FileDescription WithHeader(string name, string? value) => this with { Attributes = Attributes.WithHeader(name, value) };

    /// <summary>Returns a file with this description.</summary>
    /// <exception cref="StoreException">The description is invalid.</exception>
    public StoreFileInfo ApplyTo(StoreFileInfo file)
    {
        FileLimits.CheckDescription(ContentType, Metadata);
        var attributes = Checked(Attributes, BucketMarker.IsPath(file.Path) ? BucketMarker.MaxSettingBytes : FileLimits.MaxAttributeBytes);
        return file with { ContentType = ContentType, Metadata = Metadata, Attributes = attributes, Stamp = Protection ?? file.Stamp };
    }

    /// <summary>Returns an empty file with this description.</summary>
    /// <exception cref="StoreException">The description is invalid.</exception>
    public StoreFileInfo ApplyTo(string path) => ApplyTo(new StoreFileInfo { Path = path, Size = 0 });
}
