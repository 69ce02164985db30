using System.Globalization;

namespace OrleansStore;

/// <summary>The file <c>NAME/</c> at the top level. Its stored headers are the settings of the S3 bucket with that name.</summary>
internal static class BucketMarker
{
    /// <summary>The maximum length of the names and values of all settings, in bytes of UTF-8.</summary>
    public const int MaxSettingBytes = 48 * 1024;

    /// <summary>The setting with the lifecycle rules.</summary>
    public const string Lifecycle = "lifecycle";

    /// <summary>The setting that a restore adds to lifecycle rules. They delete nothing while it exists.</summary>
    public const string LifecyclePaused = "lifecycle-paused";

    /// <summary>The setting that keeps the bucket from becoming public. It is an XML document.</summary>
    public const string PublicAccessBlock = "public-access-block";

    /// <summary>The setting with the time at which the directory began to keep versions. Deletions before that have left no trace.</summary>
    public const string VersionedSince = "versioned-since";

    /// <summary>Returns the time in <see cref="VersionedSince"/>; null if the file has none.</summary>
    public static WallTime? FindVersionedSince(StoreFileInfo file) =>
        long.TryParse(file.Attributes.Headers.GetValueOrDefault(VersionedSince), CultureInfo.InvariantCulture, out var time) ? new WallTime(time) : null;

    public static ProtocolAttributes WithVersionedSince(ProtocolAttributes attributes, WallTime time) =>
        attributes.WithHeader(VersionedSince, time.UnixMilliseconds.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns the path of the marker above a file; null for a file at the top level.</summary>
    public static string? Above(string path) => path.IndexOf('/', StringComparison.Ordinal) is > 0 and var end ? path[..(end + 1)] : null;

    public static bool IsPath(ReadOnlySpan<byte> path) => path.Length > 1 && path.IndexOf((byte)'/') == path.Length - 1;

    public static bool IsPath(string path) => path.Length > 1 && path.IndexOf('/', StringComparison.Ordinal) == path.Length - 1;

    public static bool IsKey(StoreKey key) => key.Namespace == NamespaceId.Files && IsPath(key.Bytes.Span);

    /// <summary>Returns a file as a copy or a move takes it: without the settings, if it is a marker.</summary>
    public static StoreFileInfo WithoutSettings(StoreFileInfo file) => IsPath(file.Path) ? file with { Attributes = ProtocolAttributes.None } : file;
}
