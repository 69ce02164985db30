using OrleansStore.Embedded.Testing;

namespace OrleansStore.Simulation.Workloads.Files;

/// <summary>Compares the files, the block records and the disks of a store at rest.</summary>
internal static class DiskAudit
{
    /// <summary>Returns the differences from a store whose disks hold the intact copies of each live block, and otherwise only copies that lie aside.</summary>
    /// <param name="cluster">The store. All its datacenters run.</param>
    /// <param name="copies">The number of copies that each block must have.</param>
    /// <param name="flipped">The names of the copies that were damaged.</param>
    public static List<string> FindDifferences(VirtualCluster cluster, int copies, IEnumerable<string> flipped)
    {
        var through = cluster.Running.First();
        var live = List(NamespaceId.Files).SelectMany(name => cluster.BlocksOf(through, name.Key.GetText(), SimulatedFiles.Keyspace)).ToList();
        var (liveKeys, contents) = (live.Select(static block => block.Key).ToHashSet(), live.Select(static block => ContentOf(block.Key)).ToHashSet());
        List<string> differences =
        [
            .. from record in List(NamespaceId.Contents)
               let kind = ContentKeys.KindOf(record.Key.Bytes.Span)
               where kind != ContentKind.Receipt && !liveKeys.Contains(record.Key) && !(kind == ContentKind.Layout && contents.Contains(ContentOf(record.Key)))
               select $"A {kind} record of the content {ContentOf(record.Key)} belongs to no file.",
            .. from block in live
               where block.Record.Copies.Where(static copy => !copy.IsDamaged).DistinctBy(static copy => copy.Datacenter).Count() != copies
               select $"A block of {ContentOf(block.Key)} has the copies {string.Join(", ", block.Record.Copies)}.",
        ];
        foreach (var silos in cluster.Running.GroupBy(silo => cluster[silo].Buckets.Topology.Home))
        {
            int number = silos.Key.Value;
            var named = live.SelectMany(block => block.Record.Copies.Where(copy => copy.Datacenter == VirtualCluster.IdOf(number))
                .Select(copy => $"{ContentOf(block.Key)}.{copy.Id}")).ToList();
            var present = silos.SelectMany(silo => cluster.CopyFilesOf(silo)).Select(static path => Path.GetFileName(path))
                .Where(static name => !name.Contains(".aside-", StringComparison.Ordinal)).ToList();
            differences.AddRange(named.Except(present).Select(name => $"dc{number} lacks the copy {name}."));
            differences.AddRange(present.Except(named).Select(name => $"dc{number} has the file {name}, which no live block names."));
            differences.AddRange(present.Intersect(flipped).Select(name => $"dc{number} still has the damaged copy {name}."));
        }

        return differences;

        List<StoreRecord> List(NamespaceId space) => cluster.ListAll(space, SimulatedFiles.Keyspace);
    }

    private static ContentId ContentOf(StoreKey key) => ContentKeys.ContentOf(key.Bytes.Span);
}
