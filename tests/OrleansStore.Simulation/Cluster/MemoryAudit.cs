using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Checks that applying entries takes no more memory than a fixed budget beyond their own size, whatever they remove.</summary>
internal sealed class MemoryAudit(SimCluster cluster)
{
    private const long BudgetBytes = 1 << 20;

    // The bytes that one entry may load from tables. A prefix is deleted by many entries, which a lagging replica applies together.
    private const long LoadBytes = 256 << 10;

    // A put is held as a record and as an event, which also has the record that it has replaced.
    private const int BytesPerLoggedByte = 4;

    private readonly Dictionary<DatacenterId, (long Held, long Allowed)> _silos = [];
    private readonly HashSet<(DatacenterId Silo, BucketId Bucket)> _loading = [];

    /// <summary>Returns the bytes with which an entry counts as logged.</summary>
    public static long WeightOf(Entry entry)
    {
        var deletesRange = entry is { Type: EntryType.Normal, Data.IsEmpty: false } && CommandCodec.Decode(entry.Data) is TransactionCommand command
            && command.Transaction.AllOperations.Any(static each => each.Kind == OperationKind.DeleteRange);
        return entry.Data.Length + (deletesRange ? LoadBytes / BytesPerLoggedByte : 0);
    }

    /// <summary>Notes entries that a silo may apply from now on.</summary>
    public void ObserveLogged(DatacenterId silo, long bytes)
    {
        var (held, allowed) = _silos.GetValueOrDefault(silo);
        _silos[silo] = (held, allowed + (BytesPerLoggedByte * bytes));
    }

    /// <summary>Notes the log of a replica that is being loaded, and has no status until it has replayed it.</summary>
    public void ObserveOpened(DatacenterId silo, BucketId bucket, long bytes)
    {
        _loading.Add((silo, bucket));
        ObserveLogged(silo, bytes);
    }

    /// <summary>Compares the memory of a silo with that at the last call.</summary>
    /// <param name="datacenter">A running silo.</param>
    /// <param name="hasAppliedAll">Whether none of its replicas has entries that it has not applied.</param>
    public void Watch(SimDatacenter datacenter, bool hasAppliedAll)
    {
        var (held, allowed) = _silos.GetValueOrDefault(datacenter.Id);
        var now = datacenter.Silo!.UnflushedBytes;
        if (now - held > allowed + BudgetBytes && now - held > allowed + BudgetBytes + (BytesPerLoggedByte * SnapshotBytesOf(datacenter.Silo)))
        {
            cluster.Checks.Report(new Violation(
                VerifiedProperty.Memory, $"dc{datacenter.Number} took {now - held} bytes of memory for entries of {allowed / BytesPerLoggedByte} bytes"));
        }

        var isLoading = _loading.Any(each => each.Silo == datacenter.Id);
        _loading.RemoveWhere(each => each.Silo == datacenter.Id && (datacenter.Silo.IsActive(each.Bucket) || !cluster.Placement.Contains(each.Bucket)));
        _silos[datacenter.Id] = (now, hasAppliedAll && !isLoading ? 0 : allowed);
    }

    // A replica may just have loaded or received its snapshot. With tables, that is small.
    private static long SnapshotBytesOf(BucketSilo silo) => silo.Placement.AllBuckets.Sum(bucket => silo.Storage.Snapshots.Newest(bucket)?.SizeBytes ?? 0);
}
