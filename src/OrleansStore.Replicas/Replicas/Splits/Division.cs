using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Storage;
using OrleansStore.Tables;

namespace OrleansStore.Service.Replicas.Splits;

/// <summary>Carries out the orders of one replica for one split. Between them, it owns the divided tables and the child's log.</summary>
internal sealed class Division(BucketId bucket, HashRange range, SplitServices services) : IDisposable
{
    private static readonly TimeSpan UnloadDelay = TimeSpan.FromMilliseconds(20);

    private readonly BucketId _child = bucket with { Number = range.Child.Number };
    private OpenedReplica? _opened;

    // The tables and the rule that the halves were made from.
    private (ulong? Mark, HistoryShare Moved) _source;
    private (TableHalf? Kept, TableHalf? Moved) _halves;

    public HashRange Range => range;

    // An existing child is never overwritten. It comes from an earlier run, or from its leader.
    private bool NeedsChild => _opened is { State.Snapshot: null };

    /// <returns>The parent's half, if the split is committed.</returns>
    public async Task<BucketState?> RunAsync(SplitOrder order)
    {
        _opened ??= services.Storage.SnapshotBytesOf(_child) == 0 ? await HoldAndOpenChildAsync() : null;
        var source = (order.Tables?.Tables.Mark, order.History.Moved);
        if (source != _source)
        {
            await DivideTablesAsync(order);
            _source = source;
        }

        return order.Commit is { } commit ? await FinishAsync(commit) : null;
    }

    public void Dispose()
    {
        _opened?.Log.Close();
        ReleaseHalves();
        services.Holds.Release(_child);
    }

    /// <summary>Makes this the only writer of the child. An empty replica of it may be loaded, to vote.</summary>
    private async Task<OpenedReplica> HoldAndOpenChildAsync()
    {
        services.Holds.Hold(_child);
        while (services.Hosts.Find(_child) is { State: HostState.Active or HostState.Activating } host && !services.Holds.IsWaiting(_child))
        {
            _ = host.State == HostState.Active ? host.CloseAsync() : null;
            await services.DelayAsync(UnloadDelay);
        }

        return await OpenChildAsync();
    }

    private Task<OpenedReplica> OpenChildAsync() => services.Storage.Opened.OpenRecentAsync(_child, maxLogBytes: 0, services.Work.Stopping).AsTask();

    private async Task DivideTablesAsync(SplitOrder order)
    {
        ReleaseHalves();
        if (order.Tables is not null)
        {
            // Each half reserves its own space. This keeps other splits from counting on the space of the second one.
            using var space = order.Commit is null && services.Storage.Opened.Account is { } account
                ? await account.ReserveAsync(SpaceUse.Split, services.CopyBytesOf(bucket))
                : null;

            // The parent's result depends on the leases in the other half. If the child exists, that half is only a temporary table of the parent.
            // A committed split cannot be refused for lack of space, so the parent then keeps its tables, unless it must drop inherited events.
            var keepsTables = order.Commit is not null && order.History.Kept.WholeFrom <= order.Totals.Compacted.Next;
            _halves.Kept = await WriteAsync(order, bucket, order.History.Kept, keepsTables);
            _halves.Moved = await WriteAsync(order, NeedsChild ? _child : bucket, order.History.Moved, keepsTables: !NeedsChild);
        }
    }

    private Task<TableHalf> WriteAsync(SplitOrder order, BucketId owner, HistoryShare history, bool keepsTables)
    {
        return services.Threads.Work.CallBlockingAsync(async () =>
        {
            var (half, storage) = (new TableHalf(range.Child, history), services.Storage.Opened);
            var flush = Describe(half);
            if (order.Commit is not null && !storage.Snapshots.HasRoomFor(flush.ExpectedBytes))
            {
                // The bucket can neither serve nor move until it is divided, so an estimate must not stop it.
                flush = flush with { ExpectedBytes = Measure(Describe(new TableHalf(range.Child, history))) };
            }

            half.Pin = await storage.Tables!.FlushAsync(owner, flush, services.Work.Stopping, order.Commit is null ? SpaceUse.Snapshot : SpaceUse.Relief);
            return half;
        });

        TableFlush Describe(TableHalf half) => keepsTables
            ? half.ToRemovals(order.Tables!.Tables, order.Totals)
            : half.ToTableFlush(order.Tables!.Tables, order.Totals, order.FeatureLevel);
    }

    /// <summary>Sums the keys and values of a flush, and stops as soon as they exceed the free space.</summary>
    private long Measure(TableFlush flush)
    {
        var (bytes, freeBytes) = (0L, services.Storage.Opened.Statistics.Space.SpaceFor(SpaceUse.Release));
        foreach (var change in flush.Changes.TakeWhile(_ => bytes <= Math.Max(0, freeBytes)))
        {
            services.Work.Stopping.ThrowIfCancellationRequested();
            bytes += change.Key.Length + change.Value.Length;
        }

        return bytes;
    }

    private async Task<BucketState> FinishAsync(SplitCommit commit)
    {
        var (parent, child) = commit.Work.Run(bucket, _halves.Kept, _halves.Moved);
        try
        {
            var createsChild = NeedsChild && commit.CreatesChild;
            if (createsChild)
            {
                var flush = child.HasTables ? child.BeginFlush() : null;

                // No margin is added, because the bucket can neither serve nor move until this is saved.
                var bytes = child.ResidentRecordBytes + (flush is null ? child.HistoryBytes : 0);
                var snapshot = new SnapshotOrder(flush?.View ?? child.TakeView(), commit.Position) { Flush = flush, ExpectedBytes = bytes };
                (await services.Saver.SaveAsync(_child, snapshot, SpaceUse.Relief)).Tables?.Dispose();
            }

            // A start deletes the snapshots of a bucket that has no log record. Opening the child records its snapshot in the log, which must be durable
            // before the parent drops that half.
            if (commit.CreatesChild && (createsChild || !services.Storage.ListBuckets().Contains(_child)))
            {
                _opened?.Log.Close();
                _opened = await (_opened is null ? HoldAndOpenChildAsync() : OpenChildAsync());
                services.Hosts.GetOrAddAsMember(_child)?.Post(new HostInput.Due());
            }

            return parent;
        }
        catch
        {
            parent.Tables.Release();
            throw;
        }
        finally
        {
            child.Tables.Release();
        }
    }

    private void ReleaseHalves()
    {
        _halves.Kept?.Pin?.Dispose();
        _halves.Moved?.Pin?.Dispose();
        _halves = default;
    }
}
