using OrleansStore.Files.Requests;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Lifecycle;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Objects;

/// <summary>Writes an object from the body of a request.</summary>
internal static class PutHandler
{
    public static Task PutAsync(S3Exchange exchange) => WriteAsync(exchange, exchange.Name, exchange.OpenUpload(BodyClaims.Read(exchange.Headers)));

    public static async Task WriteAsync(S3Exchange exchange, ObjectName name, VerifiedBody body)
    {
        var (path, description) = (name.Path, ObjectHeaders.Read(exchange.Headers));
        body.Precondition = exchange.RequireBucketAsync(name, acceptsRecentMarker: true);
        var request = new PutFileRequest(path, body.ToFileBody(description.Attributes), description, Conditions.Of(exchange.Headers).ToTerms());
        var file = (await exchange.ExecuteAsync(request)).File;
        exchange.Response.Headers.ETag = ObjectAttributes.Quote(ObjectAttributes.TagOf(file));
        ObjectAttributes.WriteChecksum(exchange.Response.Headers, file.Attributes);
        await DescribeNewAsync(exchange, file);
    }

    /// <summary>Adds the version and the expiration of a new object to the response.</summary>
    public static ValueTask DescribeNewAsync(S3Exchange exchange, StoreFileInfo file)
    {
        VersionHeaders.WriteOfNew(exchange.Response, file);
        return ExpirationHeader.WriteAsync(exchange, file);
    }
}
