using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Objects;

/// <summary>Finds the object that a request names.</summary>
internal static class ObjectLookup
{
    /// <summary>Opens the object or version in the URL, and names its version in the response. The caller disposes of it.</summary>
    public static async ValueTask<OpenedFile> OpenTargetAsync(this S3Exchange exchange)
    {
        var file = await exchange.OpenAsync(exchange.Name, exchange.Version);
        VersionHeaders.WriteOfExisting(exchange.Response, file.Info);
        return file;
    }

    /// <summary>Opens an object or one of its versions, which the caller disposes of.</summary>
    /// <exception cref="S3Exception">The bucket, the key or the version does not exist.</exception>
    public static async ValueTask<OpenedFile> OpenAsync(this S3Exchange exchange, ObjectName name, VersionId? version)
    {
        var file = await exchange.ExecuteAsync(new OpenFileRequest(name.Path) { IsPublic = exchange.IsPublic, Kept = version })
            ?? throw await ExplainAbsenceAsync(exchange, name, version);
        var isPrivate = (exchange.Publication == Publication.ByObject && !CannedAcl.IsPublic(file.Info.Attributes.Headers))
            || (exchange.IsPublic && version is not null && file.Info.Stamp is { IsLatest: false });
        if ((isPrivate ? S3Error.AccessDenied.With("The object is not public.") : RefuseMarker(file.Info)) is { } refusal)
        {
            file.Dispose();
            throw refusal;
        }

        return file;
    }

    /// <summary>Changes the description of the object or version in the URL. It keeps its bytes, its ETag and its time.</summary>
    public static async ValueTask<FileWriteResult> UpdateAsync(this S3Exchange exchange, Func<StoreFileInfo, FileDescription> describe, bool overrides = false)
    {
        var request = new UpdateFileRequest(exchange.Name.Path, Describe, FileTerms.None) { KeepsTime = true, Kept = exchange.Version, Overrides = overrides };
        try
        {
            var result = await exchange.ExecuteAsync(request);
            VersionHeaders.WriteOfExisting(exchange.Response, result.File);
            return result;
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound)
        {
            throw await ExplainAbsenceAsync(exchange, exchange.Name, exchange.Version);
        }

        FileDescription Describe(StoreFileInfo file)
        {
            (Conditions.Of(exchange.Headers) with { ModifiedSince = null }).Require(file);
            return RefuseMarker(file) is { } refusal ? throw refusal : describe(file);
        }
    }

    /// <summary>Returns the delete marker that is the latest version of a key; null if there is none. The caller's rights must have been checked.</summary>
    private static async Task<StoreFileInfo?> FindMarkerAsync(this S3Exchange exchange, ObjectName name)
    {
        using var newest = await exchange.FindVersionRuleAsync(name) is null
            ? null
            : await exchange.ExecuteAsync(new OpenFileRequest(name.Path) { IsPublic = true, Kept = VersionId.Newest });
        return newest is { Info.Version.Number.IsMarker: true } ? newest.Info : null;
    }

    private static S3Exception? RefuseMarker(StoreFileInfo file) =>
        file.Version.Number.IsMarker ? new(S3Error.MethodNotAllowed, "The version is a delete marker.") { DeleteMarker = file } : null;

    private static async Task<S3Exception> ExplainAbsenceAsync(S3Exchange exchange, ObjectName name, VersionId? version)
    {
        await exchange.RequireBucketAsync(name, acceptsRecentMarker: true);
        return version is not null && await exchange.FindVersionRuleAsync(name) is not null
            ? S3Error.NoSuchVersion.With("The specified version does not exist.")
            : new(S3Error.NoSuchKey, "The specified key does not exist.") { DeleteMarker = await exchange.FindMarkerAsync(name) };
    }
}
