using OrleansStore.Service.Replicas;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Tables.Reading;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Finds the pins, tables, snapshots and reservations of disk space that have no owner in a silo at rest.</summary>
internal static class OrphanedTables
{
    /// <summary>Describes the first one, or returns null. At rest, only loaded replicas have a pin, and no table has been replaced.</summary>
    public static string? Find(BucketSilo silo)
    {
        if (silo.Storage.Tables is not TableStore { Catalog: var catalog })
        {
            return null;
        }

        var pins = catalog.ListPinned().CountBy(static bucket => bucket).Where(each => each.Value > (silo.ViewOf(each.Key) is null ? 0 : 1));
        var tables = catalog.ListTables().Where(table => !silo.Placement.Contains(table.Name.Bucket) || !ListNeeded(table.Name.Bucket).Contains(table));
        var left = silo.Placement.AllBuckets
            .Where(bucket => !silo.Placement.IsHeldBy(bucket, silo.Local) && silo.Storage.Snapshots.Newest(bucket)?.Revision > Revision.None);
        return pins.Select(static each => $"bucket {each.Key} has {each.Value} pinned sets of tables")
            .Concat(tables.Select(table => $"nothing needs the table {table.Name.FileName} of bucket {table.Name.Bucket}, whose snapshot has the mark "
                + $"{catalog.CommittedOf(table.Name.Bucket).Mark} and whose replica has {silo.ViewOf(table.Name.Bucket)?.History.Tables?.Mark}"))
            .Concat(left.Select(static bucket => $"bucket {bucket} has left, but its snapshot still has records"))
            .FirstOrDefault()
            ?? (silo.Storage.Account is { OpenBytes: not 0 and var bytes } ? $"{bytes} bytes of disk space are still reserved" : null);

        // A loaded replica can have another mark than the snapshot. For example, it does not install a received snapshot whose entries it has.
        Table[] ListNeeded(BucketId bucket)
        {
            var (mark, chain) = catalog.CommittedOf(bucket);
            return Table.WithSources(silo.ViewOf(bucket)?.History.Tables is TableSet live && live.Mark != mark ? [.. chain, .. live.Chain] : chain);
        }
    }
}
