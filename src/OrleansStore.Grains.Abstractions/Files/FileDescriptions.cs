namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>A <see cref="StoreFileInfo"/> in a message.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.file")]
internal sealed record FileMessage(
    string Path, long Size, Revision Revision, DateTimeOffset Modified, uint Crc32C, DescriptionMessage Description, DateTimeOffset? ExpiresAt, UInt128? Lease)
{
    [Id(0)]
    public (bool IsLatest, bool IsDeleteMarker, bool HasLegalHold, DateTimeOffset? RetainUntil)? Versioning { get; init; }

    /// <summary>The rest of the state of the version. A silo of release 0.5 does not send it.</summary>
    [Id(1)]
    public (ulong Revision, DateTimeOffset Since, byte Mode)? Version { get; init; }

    public static FileMessage Of(StoreFileInfo file) => new(
        file.Path, file.Size, file.Revision, file.Modified, file.Crc32C, DescriptionMessage.Of(file.ContentType, file.Metadata), file.ExpiresAt,
        file.Lease?.Value)
    {
        Versioning = file.Versioning is { } state ? (state.IsLatest, state.IsDeleteMarker, state.HasLegalHold, state.RetainUntil) : null,
        Version = file.Versioning is { } version ? (version.Revision.Value, version.Since, (byte)version.Mode) : null,
    };

    public StoreFileInfo ToInfo() => new()
    {
        Path = Path,
        Size = Size,
        Revision = Revision,
        Modified = Modified,
        Crc32C = Crc32C,
        ContentType = Description.ContentType,
        Metadata = Description.Metadata,
        ExpiresAt = ExpiresAt,
        Lease = Lease is { } id ? new LeaseId(id) : null,
        Versioning = Versioning is not var (latest, marker, hold, until) ? null : new()
        {
            Revision = new(Version?.Revision ?? Revision.Value),
            Since = Version?.Since ?? Modified,
            IsLatest = latest,
            IsDeleteMarker = marker,
            Mode = (RetentionMode)(Version?.Mode ?? 0),
            RetainUntil = until,
            HasLegalHold = hold,
        },
    };
}

/// <summary>The content type and the metadata of a file.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.file-description")]
internal sealed record DescriptionMessage(string ContentType, Dictionary<string, string> Metadata)
{
    public static DescriptionMessage Of(string? contentType, IReadOnlyDictionary<string, string> metadata) => new(contentType ?? "", metadata.ToDictionary());
}

/// <summary>A <see cref="FileUploadInfo"/> in a message.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.upload")]
internal sealed record UploadMessage(string Id, string Path, DateTimeOffset Created, DateTimeOffset ExpiresAt)
{
    public static UploadMessage Of(FileUploadInfo upload) => new(upload.Id, upload.Path, upload.Created, upload.ExpiresAt);

    public FileUploadInfo ToInfo() => new(Id, Path, Created, ExpiresAt);
}

/// <summary>A <see cref="FilePartInfo"/> in a message.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.upload-part")]
internal sealed record PartMessage(int Number, long Size, uint Crc32C, DateTimeOffset Modified)
{
    public static PartMessage Of(FilePartInfo part) => new(part.Number, part.Size, part.Crc32C, part.Modified);

    public FilePartInfo ToInfo() => new(Number, Size, Crc32C, Modified);
}
