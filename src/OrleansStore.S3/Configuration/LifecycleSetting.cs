using System.Xml.Linq;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Lifecycle;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Configuration;

/// <summary>The lifecycle rules of a bucket. Putting them also ends the pause that a restore has begun.</summary>
internal sealed class LifecycleSetting() : XmlSetting(BucketMarker.Lifecycle, "LifecycleConfiguration", S3Error.NoSuchLifecycle, Accept)
{
    // It has no effect without transitions, but Terraform waits until it reads back what it has sent.
    private const string MinimumSize = "x-amz-transition-default-minimum-object-size";
    private const string UsualMinimumSize = "all_storage_classes_128K";

    protected override Task StoreAsync(S3Exchange exchange, string? document)
    {
        var size = document is null ? null : (string?)exchange.Headers[MinimumSize];
        exchange.Response.Headers[MinimumSize] = size is null or UsualMinimumSize or "varies_by_storage_class"
            ? size ?? UsualMinimumSize
            : throw S3Error.InvalidArgument.With($"The header {MinimumSize} must be {UsualMinimumSize} or varies_by_storage_class.");
        return BucketSettings.WriteAsync(exchange, marker =>
            marker.WithHeader(BucketMarker.Lifecycle, document).WithHeader(BucketMarker.LifecyclePaused, value: null).WithHeader(MinimumSize, size));
    }

    protected override void WriteHeaders(S3Exchange exchange, IReadOnlyDictionary<string, string> settings)
    {
        exchange.Response.Headers[MinimumSize] = settings.GetValueOrDefault(MinimumSize, UsualMinimumSize);
        exchange.Response.Headers["OrleansStore-Lifecycle"] = settings.ContainsKey(BucketMarker.LifecyclePaused) ? "paused" : null;
    }

    protected override void CheckNew(XElement document) => Array.ForEach(LifecycleRule.ReadAll(document), static rule => rule.RequireAcceptedByS3());

    private static void Accept(S3Exchange exchange, XElement document)
    {
        // A prefix that no path can have would make every sweep fail.
        Array.ForEach(LifecycleRule.ReadAll(document), rule => FileLimits.Encode(exchange.Name.Directory + rule.Prefix, "prefix"));
        foreach (var rule in document.Elements().Where(static rule => rule.One("ID") is null))
        {
            rule.AddFirst(S3Xml.Element("ID", Guid.NewGuid()));
        }
    }
}
