using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;

namespace OrleansStore.S3.Buckets;

/// <summary>Stores the settings of a bucket as attributes of its marker, so they have its rights, are in its backups, and end with it.</summary>
internal static class BucketSettings
{
    public const string Cors = "cors";
    public const string Encryption = "encryption";
    public const string Policy = "policy";
    public const string PublicAccessBlock = BucketMarker.PublicAccessBlock;
    public const string Tagging = "tagging";

    // The rest is kept for a public access block, so that one can always be added.
    private const int MaxBytes = BucketMarker.MaxSettingBytes - 1024;

    /// <summary>Reads the settings for a caller, who needs the right to read the whole bucket.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> ReadAsync(S3Exchange exchange)
    {
        using var marker = await exchange.ExecuteAsync(new OpenFileRequest(exchange.Name.Directory));
        if (marker is null)
        {
            await exchange.RequireBucketAsync(exchange.Name);
        }

        return Of(marker);
    }

    /// <summary>Reads the settings for a decision of the front. They must not reach the caller, who may have no rights.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> ConsultAsync(S3Exchange exchange)
    {
        using var marker = await exchange.ExecuteAsync(new OpenFileRequest(exchange.Name.Directory) { IsPublic = true });
        return Of(marker);
    }

    /// <summary>Replaces one setting atomically, or removes it if the value is null.</summary>
    public static Task WriteAsync(S3Exchange exchange, string name, string? value) => WriteAsync(exchange, marker => marker.WithHeader(name, value));

    public static async Task WriteAsync(S3Exchange exchange, Func<FileDescription, FileDescription> change)
    {
        try
        {
            await UpdateAsync();
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound)
        {
            // A directory that another interface made may have no marker.
            await exchange.RequireBucketAsync(exchange.Name);
            await CreateMarkerAsync(exchange);
            await UpdateAsync();
        }

        async Task UpdateAsync()
        {
            var result = await exchange.ExecuteAsync(new UpdateFileRequest(exchange.Name.Directory, Describe, FileTerms.None) { KeepsTime = true });
            exchange.RecentSettings.Remember(exchange, result.File.Attributes.Headers);
        }

        FileDescription Describe(StoreFileInfo marker)
        {
            var changed = change(FileDescription.Of(marker));
            return FileDescription.LengthOf(changed.WithHeader(PublicAccessBlock, value: null).Attributes) is var length and > MaxBytes
                ? throw S3Error.InvalidRequest.With($"The settings of the bucket would have {length} bytes, but the limit is {MaxBytes}.")
                : changed;
        }
    }

    public static async Task CreateMarkerAsync(S3Exchange exchange)
    {
        try
        {
            var empty = new FileBody(Stream.Null) { Length = 0 };
            await exchange.ExecuteAsync(new PutFileRequest(exchange.Name.Directory, empty, FileDescription.None, new FileTerms { MustNotExist = true }));
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed)
        {
            // The bucket exists. S3 reports success to its owner in the region us-east-1.
        }
    }

    private static IReadOnlyDictionary<string, string> Of(OpenedFile? marker) => (marker?.Info.Attributes ?? ProtocolAttributes.None).Headers;
}
