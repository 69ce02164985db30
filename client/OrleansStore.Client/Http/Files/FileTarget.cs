using System.Globalization;
using System.Text;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Files;

/// <summary>Builds the path and the query of a file request.</summary>
internal sealed class FileTarget(string route)
{
    private readonly StringBuilder _text = new(route);
    private char _separator = '?';

    public static FileTarget Of(string path, string kind = "files")
    {
        // Intermediaries collapse dot segments and repeated slashes, unless the dots and slashes are escaped.
        var encoded = FileText.Encode(path);
        var isPlain = !$"/{path}".Contains("//", StringComparison.Ordinal) && !path.Split('/').Any(static segment => segment is "." or "..");
        return new($"/v1/{kind}/{(isPlain ? encoded : encoded.Replace("/", "%2F", StringComparison.Ordinal).Replace(".", "%2E", StringComparison.Ordinal))}");
    }

    public static FileTarget OfUpload(string id, string rest = "") => new($"/v1/uploads/{id}{rest}");

    /// <summary>Adds a parameter unless its text is null or empty.</summary>
    public FileTarget Add(string name, string? text) => AddEncoded(string.IsNullOrEmpty(text) ? "" : $"{name}={FileText.Encode(text)}");

    /// <summary>Adds a parameter unless its number is null.</summary>
    public FileTarget Add(string name, ulong? number) => Add(name, number?.ToString(CultureInfo.InvariantCulture));

    public FileTarget AddFlag(string name, bool isSet) => Add(name, isSet ? "true" : null);

    public FileTarget AddChecksum(uint? crc32C) => Add("crc32c", crc32C is { } known ? FileText.FormatChecksum(known) : null);

    public FileTarget AddConsistency(ReadOptions options) => AddEncoded(KeyTarget.QueryOf(options.Consistency, options.Seen, options.MaxStaleness));

    public FileTarget AddMetadata(FileWriteOptions options) => AddEncoded(FileText.FormatMetadata(options.Metadata, FileText.MetadataParameterPrefix));

    public FileTarget AddLifetime(TimeSpan? timeToLive, LeaseId? lease) => Add("ttl", FormatTimeToLive(timeToLive)).Add("lease", lease?.ToString());

    public FileTarget AddLocks(FileChangeOptions options) => options.Locks.Aggregate(this, static (target, held) => target.AddEncoded($"lock={held}"));

    public override string ToString() => _text.ToString();

    private static string? FormatTimeToLive(TimeSpan? timeToLive) => timeToLive is not { } time ? null
        : time == Timeout.InfiniteTimeSpan ? "never"
        : string.Create(CultureInfo.InvariantCulture, $"{Expiry.After(time).Milliseconds}ms");

    private FileTarget AddEncoded(string parameters)
    {
        if (parameters.Length > 0)
        {
            _text.Append(_separator).Append(parameters);
            _separator = '&';
        }

        return this;
    }
}
