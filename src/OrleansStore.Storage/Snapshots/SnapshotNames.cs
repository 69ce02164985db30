using System.Globalization;

namespace OrleansStore.Storage.Snapshots;

/// <summary>
/// File names in the snapshot folder: <c>bucket/revision.snap</c>. A split bucket is named <c>number.generation</c>, and a bucket of a non-default keyspace is
/// named <c>keyspace-number</c>.
/// </summary>
internal static class SnapshotNames
{
    public const string Extension = ".snap";
    public const string TemporarySuffix = ".tmp";
    public const string IncomingSuffix = ".part";

    public static string OfBucket(BucketId bucket)
    {
        var name = bucket.SplitGeneration == 0
            ? bucket.Number.ToString(CultureInfo.InvariantCulture)
            : string.Create(CultureInfo.InvariantCulture, $"{bucket.Number}.{bucket.SplitGeneration}");
        return bucket.Keyspace == KeyspaceId.Default ? name : $"{bucket.Keyspace}-{name}";
    }

    public static string OfSnapshot(Revision revision) => revision.Value.ToString("D20", CultureInfo.InvariantCulture) + Extension;

    public static bool TryParseBucket(string name, out BucketId bucket)
    {
        bucket = default;
        var keyspace = 0U;
        var own = name;
        if (name.IndexOf('-', StringComparison.Ordinal) is var dash and >= 0)
        {
            own = name[(dash + 1)..];
            if (!uint.TryParse(name.AsSpan(0, dash), NumberStyles.None, CultureInfo.InvariantCulture, out keyspace) || keyspace > KeyspaceId.MaxValue)
            {
                return false;
            }
        }

        var parts = own.Split('.');
        byte generation = 0;
        if (parts.Length > 2
            || !uint.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            || (parts.Length == 2 && !byte.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out generation)))
        {
            return false;
        }

        bucket = new BucketId(number, generation) { Keyspace = new KeyspaceId(keyspace) };
        return OfBucket(bucket) == name;
    }
}
