using System.Xml.Linq;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Buckets;

/// <summary>The setting that keeps a bucket from becoming public, or that overrules what has made it public.</summary>
internal readonly record struct PublicAccessBlock(bool BlockPublicAcls, bool IgnorePublicAcls, bool BlockPublicPolicy, bool RestrictPublicBuckets)
{
    public static PublicAccessBlock Of(IReadOnlyDictionary<string, string> settings) =>
        settings.TryGetValue(BucketSettings.PublicAccessBlock, out var stored) ? Read(ConfigurationXml.Parse(stored)) : default;

    public static PublicAccessBlock Read(XElement document)
    {
        string[] names = [nameof(BlockPublicAcls), nameof(IgnorePublicAcls), nameof(BlockPublicPolicy), nameof(RestrictPublicBuckets)];
        var flags = Array.ConvertAll(names, name => document.WithOnly(names).OneText(name)?.ToUpperInvariant() switch
        {
            "TRUE" => true,
            null or "FALSE" => false,
            _ => throw S3Error.MalformedXml.With($"{name} must be true or false."),
        });
        return new(flags[0], flags[1], flags[2], flags[3]);
    }

    /// <summary>Reads the ACL that a request sets, and refuses it if it is blocked.</summary>
    public static async Task<string?> ReadAclAsync(S3Exchange exchange)
    {
        var acl = await CannedAcl.ReadAsync(exchange);
        await CheckAclAsync(exchange, acl);
        return acl;
    }

    public static async ValueTask CheckAclAsync(S3Exchange exchange, string? acl)
    {
        if (acl == CannedAcl.PublicRead && Of(await BucketSettings.ConsultAsync(exchange)).BlockPublicAcls)
        {
            throw Refuse(nameof(BlockPublicAcls));
        }
    }

    public static async Task CheckPolicyAsync(S3Exchange exchange)
    {
        if (Of(await BucketSettings.ConsultAsync(exchange)).BlockPublicPolicy)
        {
            throw Refuse(nameof(BlockPublicPolicy));
        }
    }

    private static S3Exception Refuse(string flag) => S3Error.AccessDenied.With($"The public access block of the bucket has {flag}. Nothing was changed.");
}
