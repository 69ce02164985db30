using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Names;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Tags;

namespace OrleansStore.S3.Objects;

/// <summary>Reads and changes the tags and the ACL of an object. A change keeps its bytes, its ETag and its time.</summary>
internal static class LabelHandler
{
    public static async Task GetTaggingAsync(S3Exchange exchange)
    {
        using var file = await exchange.OpenTargetAsync();
        await exchange.AnswerAsync(TagSet.Of(file.Info).Describe());
    }

    public static async Task PutTaggingAsync(S3Exchange exchange) =>
        await WriteAsync(exchange, TagSet.Header, TagSet.Read(await exchange.RequireXmlAsync(TagSet.Root), TagSet.MaxOfObject).Format());

    public static async Task DeleteTaggingAsync(S3Exchange exchange)
    {
        await WriteAsync(exchange, TagSet.Header, value: null);
        exchange.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public static async Task GetAclAsync(S3Exchange exchange)
    {
        using var file = await exchange.OpenTargetAsync();
        await exchange.AnswerAsync(CannedAcl.Describe(exchange, file.Info.Attributes.Headers));
    }

    public static async Task PutAclAsync(S3Exchange exchange) => await WriteAsync(exchange, CannedAcl.Header, await PublicAccessBlock.ReadAclAsync(exchange));

    private static async Task WriteAsync(S3Exchange exchange, string name, string? value) =>
        await exchange.UpdateAsync(file => FileDescription.Of(file).WithHeader(name, value));
}
