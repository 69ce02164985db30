using OrleansStore.Files.Requests;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Exchanges;

namespace OrleansStore.S3.Objects;

/// <summary>Writes an object from the body of a request.</summary>
internal static class PutHandler
{
    public static async Task PutAsync(S3Exchange exchange)
    {
        var (path, description) = (exchange.Name.Path, ObjectHeaders.Read(exchange.Headers));
        var body = exchange.OpenUpload(BodyClaims.Read(exchange.Headers));
        body.Precondition = exchange.RequireBucketAsync(exchange.Name);
        var request = new PutFileRequest(path, body.ToFileBody(description.Attributes), description, Conditions.Of(exchange.Headers).ToTerms());
        var file = (await exchange.ExecuteAsync(request)).File;
        exchange.Response.Headers.ETag = ObjectAttributes.Quote(ObjectAttributes.TagOf(file));
        ObjectAttributes.WriteChecksum(exchange.Response.Headers, file.Attributes);
    }
}
