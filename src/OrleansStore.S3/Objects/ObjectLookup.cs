using OrleansStore.Files.Contents;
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
    /// <summary>The id of the only version of an object, as in a bucket of S3 without versioning.</summary>
    public const string NullVersion = "null";

    /// <summary>Opens an object, which the caller disposes of.</summary>
    /// <exception cref="S3Exception">The bucket or the key does not exist.</exception>
    public static async ValueTask<OpenedFile> OpenAsync(this S3Exchange exchange, ObjectName name)
    {
        if (await exchange.ExecuteAsync(new OpenFileRequest(name.Path) { IsPublic = exchange.IsPublic }) is { } file)
        {
            if (exchange.Publication == Publication.ByObject && !CannedAcl.IsPublic(file.Info.Attributes.Headers))
            {
                file.Dispose();
                throw S3Error.AccessDenied.With("The object is not public.");
            }

            return file;
        }

        await exchange.RequireBucketAsync(name);
        throw S3Error.NoSuchKey.With("The specified key does not exist.");
    }

    public static void RequireNullVersion(string? versionId)
    {
        if (versionId is not (null or "" or NullVersion))
        {
            throw S3Error.InvalidArgument.With($"Buckets have no versioning, so the only version id is '{NullVersion}'.");
        }
    }
}
