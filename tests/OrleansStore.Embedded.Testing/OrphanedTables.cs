using OrleansStore.Service.Replicas;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Embedded.Testing;

/// <summary>Finds the pins and tables that have no owner in a silo at rest.</summary>
internal static class OrphanedTables
{
    /// <summary>Describes the first one, or returns null. At rest, only loaded replicas have a pin, and only the newest snapshots have tables.</summary>
    public static string? Find(BucketSilo silo)
    {
        if (silo.Storage.Tables is not TableStore { Catalog: var catalog })
        {
            return null;
        }

        var pins = catalog.ListPinned().CountBy(static bucket => bucket).Where(each => each.Value > (silo.ViewOf(each.Key) is null ? 0 : 1));
        var tables = catalog.ListTables()
            .Where(table => !silo.Placement.Contains(table.Name.Bucket) || !catalog.CommittedOf(table.Name.Bucket).Chain.Contains(table));
        return pins.Select(static each => $"bucket {each.Key} has {each.Value} pinned sets of tables")
            .Concat(tables.Select(static table => $"nothing needs the table {table.Name.FileName} of bucket {table.Name.Bucket}")).FirstOrDefault();
    }
}
