using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Simulation.Cluster;

/// <summary>A table that was deleted or has a flipped bit, with the snapshots that its bucket had at that time.</summary>
internal sealed record TableDamage(BucketId Bucket, string Path, bool IsMissing, ulong Snapshots)
{
    /// <summary>Chooses a table that a bucket needs, preferably a sleeping one. Returns null if there is none.</summary>
    public static (BucketId Bucket, string FileName)? Choose(SimDatacenter datacenter, IRandomSource random)
    {
        if (datacenter.Silo is not { Storage.Tables: TableStore { Catalog: var catalog } } silo)
        {
            return null;
        }

        // While a flush or a merge runs, the next start may choose other tables.
        var buckets = catalog.ListTables().GroupBy(static table => table.Name.Bucket)
            .Where(tables => silo.Placement.Contains(tables.Key) && tables.Count() == Table.WithSources(catalog.CommittedOf(tables.Key).Chain).Length
                && tables.Count() == datacenter.Disk.Files().Count(file => IsOf(tables.Key, file.Path, ".table")))
            .OrderBy(tables => silo.IsAwake(tables.Key)).ThenBy(static tables => tables.Key.Packed).ToList();
        if (buckets.Count == 0)
        {
            return null;
        }

        var names = buckets[random.Next(1 + random.Next(buckets.Count))].Select(static table => table.Name).OrderBy(static name => name.Number).ToList();
        return (names[0].Bucket, names[random.Next(names.Count)].FileName);
    }

    /// <summary>Damages a table on the disk of a machine that is down.</summary>
    public static TableDamage Inflict(MemoryDisk disk, BucketId bucket, string fileName, IRandomSource random)
    {
        var (path, bytes) = disk.Files().Single(file => IsOf(bucket, file.Path, $"/{fileName}"));
        var damage = new TableDamage(bucket, path, IsMissing: random.Next(2) == 0, HashSnapshots(disk, bucket));
        if (damage.IsMissing)
        {
            disk.Remove(path);
        }
        else
        {
            disk.FlipBit(path, random.Next((int)bytes * 8));
        }

        return damage;
    }

    /// <summary>Whether a path is that of a bucket's snapshot or table. Data that a rejoin has set aside do not count.</summary>
    public static bool IsOf(BucketId bucket, string path, string ending) =>
        path.EndsWith(ending, StringComparison.Ordinal) && path.Contains($"/snapshots/{SnapshotNames.OfBucket(bucket)}/", StringComparison.Ordinal);

    /// <summary>Whether the bucket no longer depends on the table.</summary>
    public bool IsOver(MemoryDisk disk) => IsMissing ? HashSnapshots(disk, Bucket) != Snapshots : !disk.Files().Any(file => file.Path == Path);

    private static ulong HashSnapshots(MemoryDisk disk, BucketId bucket) =>
        disk.Files().Where(file => IsOf(bucket, file.Path, ".snap")).Select(file => SimMarks.Hash(disk.Content(file.Path))).LastOrDefault();
}
