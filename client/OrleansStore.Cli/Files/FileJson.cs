using System.Text.Json.Serialization;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Files;

/// <summary>The JSON output of the file commands. Scripts rely on the names. Paths are plain text, and members that are null are omitted.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(FileOutput)), JsonSerializable(typeof(DirectoryOutput)), JsonSerializable(typeof(FileWatchOutput))]
[JsonSerializable(typeof(UploadOutput)), JsonSerializable(typeof(VersioningBody))]
internal sealed partial class FileJson : JsonSerializerContext;

internal sealed record FileOutput(
    string Path, string? Status = null, bool? Directory = null, ulong? Revision = null, long? Size = null, string? Crc32c = null, string? ContentType = null,
    string? Modified = null, IReadOnlyDictionary<string, string>? Metadata = null, string? Expires = null, string? Lease = null, int? Durability = null,
    string? IdempotencyKey = null, IReadOnlyList<BlockEntry>? Blocks = null, bool? Latest = null, string? RetainUntil = null, bool? LegalHold = null,
    string? Mode = null, ulong? Version = null, string? Since = null)
{
    public static FileOutput Of(StoreFileInfo file) => new FileOutput(
        file.Path, Revision: file.Revision.Value, Size: file.Size, Crc32c: FileText.FormatChecksum(file.Crc32C), ContentType: file.ContentType,
        Modified: Show(file.Modified), Metadata: file.Metadata.Count > 0 ? file.Metadata : null, Expires: file.ExpiresAt is { } end ? Show(end) : null,
        Lease: file.Lease?.ToString()).With(file.Versioning?.ToEntry());

    public static string Show(DateTimeOffset time) => FileEntries.TimeOf(time).ToString();

    /// <summary>Describes the retention and the legal hold; null if there is neither.</summary>
    public string? DescribeProtection() => RetainUntil is null
        ? LegalHold is null ? null : "legal hold"
        : $"retained until {RetainUntil}{(Mode is null ? "" : $", {Mode}")}{(LegalHold is null ? "" : "; legal hold")}";

    private FileOutput With(VersioningEntry? state) => state is null ? this : this with
    {
        Latest = state.Latest,
        RetainUntil = state.RetainUntil?.ToString(),
        LegalHold = state.LegalHold ? true : null,
        Mode = state.Mode,
        Version = state.Version?.Value,
        Since = state.Since?.ToString(),
    };
}

internal sealed record DirectoryOutput(
    string Path, string Status, long Files, long? Bytes = null, long? Kept = null, long? Skipped = null, long? Deleted = null, long? LeftAlone = null);

internal sealed record FileWatchOutput(string Event, string? Token, IEnumerable<FileOutput>? Changes);

internal sealed record UploadOutput(string Upload, string Path, string Created, string Expires, string? Status);
