using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Targets;

/// <summary>Reads the version ids of requests, and writes those of responses.</summary>
internal static class VersionHeaders
{
    public const string Parameter = "versionId";

    private const string Id = "x-amz-version-id";

    /// <summary>Reads an id; null if the text is absent or empty.</summary>
    public static VersionId? Parse(string? text) =>
        string.IsNullOrEmpty(text) ? null : VersionId.Parse(text) ?? throw S3Error.InvalidArgument.With("The version id is not one of this server.");

    /// <summary>Names the version that was read or changed, unless its bucket has no versioning.</summary>
    public static void WriteOfExisting(HttpResponse response, StoreFileInfo file, string header = Id) =>
        response.Headers[header] = file is { Stamp: null, Versioning: null } ? null : file.Version.Id.ToString();

    /// <summary>Names a new version, unless it is the null version. The response to a slow copy has sent its headers already.</summary>
    public static void WriteOfNew(HttpResponse response, StoreFileInfo file)
    {
        if (!file.Version.IsNull && !response.HasStarted)
        {
            WriteOfExisting(response, file);
        }
    }

    public static void Write(HttpResponse response, VersionId? id, bool isMarker) =>
        (response.Headers[Id], response.Headers["x-amz-delete-marker"]) = (id?.ToString(), isMarker ? "true" : null);
}
