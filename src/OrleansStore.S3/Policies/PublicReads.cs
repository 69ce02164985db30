using OrleansStore.Files.Requests;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Exchanges;

namespace OrleansStore.S3.Policies;

/// <summary>Decides whether everyone may make a read. Nothing is cached, so a withdrawal takes effect at once in every datacenter.</summary>
internal static class PublicReads
{
    /// <param name="exchange">A request to a bucket that the operator allows to be public.</param>
    /// <param name="action">The action of a policy that allows its operation.</param>
    public static async Task<Publication> FindAsync(S3Exchange exchange, string action)
    {
        var settings = await BucketSettings.ConsultAsync(exchange);
        var block = PublicAccessBlock.Of(settings);
        var isListable = !block.IgnorePublicAcls && CannedAcl.IsPublic(settings);
        if ((isListable && action == S3Policy.ListBucket)
            || (!block.RestrictPublicBuckets && settings.TryGetValue(BucketSettings.Policy, out var policy)
                && S3Policy.Parse(policy).Allows(action, exchange.Name, exchange.Target["prefix"] ?? "")))
        {
            return Publication.ByBucket;
        }

        if (action != S3Policy.GetObject || block.IgnorePublicAcls)
        {
            return Publication.None;
        }

        // A caller that may list the bucket may also learn that an object is missing.
        using var file = await exchange.ExecuteAsync(new OpenFileRequest(exchange.Name.Path) { IsPublic = true });
        return (file is null ? isListable : CannedAcl.IsPublic(file.Info.Attributes.Headers)) ? Publication.ByObject : Publication.None;
    }
}
