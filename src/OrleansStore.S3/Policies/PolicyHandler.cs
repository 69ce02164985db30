using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;

namespace OrleansStore.S3.Policies;

/// <summary>Gets, puts and deletes the policy of a bucket. Its text is kept as it was sent, without a byte order mark.</summary>
internal static class PolicyHandler
{
    public static async Task GetAsync(S3Exchange exchange)
    {
        var text = (await BucketSettings.ReadAsync(exchange)).GetValueOrDefault(BucketSettings.Policy)
            ?? throw S3Error.NoSuchBucketPolicy.With($"The bucket '{exchange.Name.Bucket}' has no policy.");
        exchange.Request.Leave();
        (exchange.Response.ContentType, exchange.Response.ContentLength) = ("application/json", Encoding.UTF8.GetByteCount(text));
        await exchange.Response.WriteAsync(text, exchange.Aborted);
    }

    public static async Task PutAsync(S3Exchange exchange)
    {
        var bytes = new byte[FileLimits.MaxAttributeBytes + 1];
        var body = exchange.OpenUpload(BodyClaims.Read(exchange.Headers));
        var length = await body.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, exchange.Aborted);
        var text = length < bytes.Length && Utf8.IsValid(bytes.AsSpan(0, length))
            ? Encoding.UTF8.GetString(Utf8Text.WithoutMark(bytes.AsSpan(0, length)))
            : throw S3Error.MalformedPolicy.With($"A policy must have at most {FileLimits.MaxAttributeBytes} bytes of UTF-8.");
        if (!S3Policy.Parse(text).NamesOnly(exchange.Name.Bucket))
        {
            throw S3Error.MalformedPolicy.With($"Every Resource of the policy must name the bucket '{exchange.Name.Bucket}'.");
        }

        exchange.RequirePublishable();
        await PublicAccessBlock.CheckPolicyAsync(exchange);
        await WriteAsync(exchange, text);
    }

    public static Task DeleteAsync(S3Exchange exchange) => WriteAsync(exchange, text: null);

    private static async Task WriteAsync(S3Exchange exchange, string? text)
    {
        await BucketSettings.WriteAsync(exchange, BucketSettings.Policy, text);
        exchange.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
