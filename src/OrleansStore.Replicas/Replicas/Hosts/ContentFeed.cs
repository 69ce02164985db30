using OrleansStore.Buckets.History;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas.Cuts;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>Tells the file system which buckets of this process need a keeper, and what changes in them. It wakes no bucket. Safe for concurrent use.</summary>
/// <remarks>A bucket that needs a keeper does not hibernate and is always due. So it gets a leader after a restart or a failure without any request.</remarks>
/// <param name="loaded">The hosts whose replica is in memory.</param>
/// <param name="cuts">The cuts of the running backups.</param>
internal sealed class ContentFeed(LoadedHosts loaded, CutTable cuts)
{
    /// <summary>
    /// Raised when a leader has applied a change in <see cref="NamespaceId.Contents"/>, in the order of the revisions. Changes before its term are not
    /// reported. Handlers run in the bucket's turn, and must not block or throw.
    /// </summary>
    public event Action<BucketId, RecordChange>? Changed;

    /// <summary>A running backup needs the blocks of the files that existed at this time; null if none is running.</summary>
    public WallTime? BackupTime => cuts.OldestBegan;

    /// <inheritdoc cref="CutTable.PausesSplits"/>
    public bool BackupPausesSplits => cuts.PausesSplits;

    /// <summary>Whether a replica in this process, in any role, has block records, trash entries or leftovers.</summary>
    public bool HasContents => loaded.Monitored.Any(static each => each.Value.LastStatus is { NeedsKeeper: true });

    /// <summary>Lists the buckets that this process leads and that have block records, trash entries or leftovers, in ascending order.</summary>
    public List<(BucketId Bucket, Term Term, byte Splits)> ListLed()
    {
        List<(BucketId Bucket, Term Term, byte Splits)> led = [];
        foreach (var (bucket, host) in loaded.Monitored)
        {
            if (host.LastStatus is { Role: RaftRole.Leader, NeedsKeeper: true } status)
            {
                led.Add((bucket, status.Term, status.Splits));
            }
        }

        led.Sort(static (left, right) => left.Bucket.CompareTo(right.Bucket));
        return led;
    }

    public void Report(BucketId bucket, List<ChangeEvent> changes)
    {
        foreach (var change in changes)
        {
            var record = change.Kind == ChangeKind.Put ? change.Record.ToRecord() : null;
            Changed?.Invoke(bucket, new RecordChange((RecordChangeKind)change.Kind, change.StoreKey, change.Revision, record)
            {
                Previous = change.Previous.IsValid ? change.Previous.ToRecord() : null,
                LacksPrevious = change.LacksPrevious,
            });
        }
    }
}
