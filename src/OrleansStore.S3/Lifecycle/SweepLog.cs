using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Lifecycle;

/// <summary>Records what lifecycle rules have removed, so that each deletion can be traced to its rule.</summary>
internal sealed partial class SweepLog(ILogger logger, Meter meter)
{
    private readonly Counter<long> _removed = meter.CreateCounter<long>(
        "orleansstore.s3.lifecycle.removed", "{object}", "Objects, versions and uploads that lifecycle rules have removed, by kind.");

    /// <summary>Records removals of one kind, in the order of their paths. Texts of users are percent-encoded.</summary>
    public void Add(string keyspace, LifecycleRule rule, string kind, IReadOnlyList<(string Path, long Bytes)> removed)
    {
        if (removed.Count > 0)
        {
            _removed.Add(removed.Count, new KeyValuePair<string, object?>("kind", kind));
            var (first, last, bytes) = (UriText.EncodePath(removed[0].Path), UriText.EncodePath(removed[^1].Path), removed.Sum(static each => each.Bytes));
            var (id, bucket) = (UriText.Encode(rule.Id), first.Split('/')[0]);
            LogRemoved(logger, id, bucket, keyspace, removed.Count, kind, bytes, first, last);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "The lifecycle rule {Rule} of the bucket {Bucket} in keyspace {Keyspace} removed {Count} {Kind} with {Bytes} bytes, from {First} to {Last}.")]
    private static partial void LogRemoved(
        ILogger logger, string rule, string bucket, string keyspace, int count, string kind, long bytes, string first, string last);
}
