using System.Collections.ObjectModel;

namespace OrleansStore;

/// <summary>Describes one version of a file. Immutable.</summary>
public sealed record StoreFileInfo
{
    /// <summary>The path in the keyspace.</summary>
    public required string Path { get; init; }

    /// <summary>The length in bytes.</summary>
    public required long Size { get; init; }

    /// <summary>The revision that last changed the file. It is the file's ETag, and names this version in reads.</summary>
    public Revision Revision { get; init; }

    /// <summary>When the bytes or the metadata were last written, by the clock of the server that received them. A move keeps this time.</summary>
    public DateTimeOffset Modified { get; init; }

    /// <summary>The content type; the empty text for none.</summary>
    public string ContentType { get; init; } = string.Empty;

    /// <summary>The CRC-32C checksum of all bytes.</summary>
    public uint Crc32C { get; init; }

    /// <summary>The metadata that the writer supplied. Names are in lower case.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>When the file expires; null if it has no expiry.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The lease with which the file ends; null for none.</summary>
    public LeaseId? Lease { get; init; }

    /// <summary>The state of this version. It is set in a list of versions, and in the info of a file whose directory keeps versions.</summary>
    public FileVersionState? Versioning { get; init; }

    /// <summary>The stored stamp; null for a file that was written without versioning.</summary>
    internal VersionStamp? Stamp { get; init; }

    /// <summary>The stamp with its number, also for a file that has none stored.</summary>
    internal VersionStamp Version => VersionStamp.Of(Stamp, Revision);

    /// <summary>The blocks of the file; <see cref="ContentId.None"/> if its bytes are stored in its name.</summary>
    internal ContentId Content { get; init; }

    /// <summary>Whether the content begins with the parts that a layout record lists.</summary>
    internal bool HasLayout { get; init; }

    /// <summary>For an upload, whether it only holds the blocks of a single put. Callers cannot see or use such an upload.</summary>
    internal bool IsPlainPut { get; init; }

    internal ProtocolAttributes Attributes { get; init; } = ProtocolAttributes.None;
}
