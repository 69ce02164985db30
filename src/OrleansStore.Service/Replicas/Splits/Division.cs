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

/// <summary>Divides one local replica: its tables while it still serves, and the rest when its split is committed.</summary>
/// <remarks>The preparation only saves time. A replica that meets the split unprepared does the same work then, with the same result.</remarks>
internal sealed class Division(BucketId bucket, HashRange range, SplitServices services)
{
    // More changes than this are flushed first, because requests wait while the changes in memory are divided.
    private const long MaxUnflushedBytes = 2 << 20;
    private const long SnapshotOverheadBytes = 64 << 10;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    // A leader repeats its request while it still wants the split.
    private static readonly TimeSpan WantedFor = TimeSpan.FromSeconds(3);

    private readonly BucketId _child = bucket with { Number = range.Child.Number };
    private (ulong? Mark, TableHalf? Kept, TableHalf? Moved) _halves;
    private long _wantedAt = services.Clock.Now.Ticks;
    private volatile bool _isReady;
    private bool _hasFlushed;

    /// <summary>Keeps the division going, and returns whether it has divided the tables for this split.</summary>
    public bool Renew(HashRange wanted)
    {
        if (wanted == range)
        {
            Volatile.Write(ref _wantedAt, services.Clock.Now.Ticks);
        }

        return _isReady && wanted == range;
    }

    /// <summary>Runs until the replica has its half, or the split is no longer wanted.</summary>
    public async Task RunAsync()
    {
        // An existing child is never overwritten. It comes from an earlier run, or from its leader.
        var needsChild = services.Storage.SnapshotBytesOf(_child) == 0;
        try
        {
            var opened = needsChild ? await OpenChildAsync() : null;
            try
            {
                await DivideAsync(needsChild: opened is { State.Snapshot: null });
            }
            finally
            {
                opened?.Log.Close();
            }
        }
        finally
        {
            _isReady = false;
            ReleaseHalves();
            services.Holds.Release(_child);
            services.Hosts.Find(bucket)?.Post(new HostInput.IfLoaded(static replica => replica.Tables.IsPaused = false));
        }
    }

    /// <summary>Makes this the only writer of the child. An empty replica of it may be loaded, to vote.</summary>
    private async Task<OpenedReplica?> OpenChildAsync()
    {
        services.Holds.Hold(_child);
        while (services.Hosts.Find(_child) is { State: HostState.Active or HostState.Activating } host && !services.Holds.IsWaiting(_child))
        {
            _ = host.State == HostState.Active ? host.CloseAsync() : null;
            await services.DelayAsync(PollInterval);
        }

        return await services.Storage.Opened.OpenRecentAsync(_child, services.Work.Stopping);
    }

    private async Task DivideAsync(bool needsChild)
    {
        while (await services.VisitAsync(bucket, Inspect) is { } step)
        {
            // The history of the halves may refer to these tables, so the pin lasts until they have their own.
            using var pin = step.Tables;
            if (!step.IsFlushing && pin?.Tables.Mark != _halves.Mark)
            {
                await DivideTablesAsync(step, needsChild);
            }

            if (step.Order is { } order)
            {
                await FinishAsync(order, needsChild && order.CreatesChild);
                return;
            }

            _isReady = !step.IsFlushing;
            await services.DelayAsync(PollInterval);
        }
    }

    private Step? Inspect(BucketReplica replica)
    {
        var (state, tables) = (replica.State, replica.Tables);
        var order = replica.SplitBarrier.Due == range ? replica.SplitBarrier.CreateOrder() : null;
        if (order is null && (state.Range.Splits > range.Splits || services.Clock.Now.Ticks - Volatile.Read(ref _wantedAt) > WantedFor.Ticks))
        {
            return null;
        }

        tables.IsPaused = order is not null || _hasFlushed || tables.FlushableBytes <= MaxUnflushedBytes || services.Storage.Opened.Tables is null;
        _hasFlushed |= tables.IsPaused || !tables.IsSaving;
        if (!tables.IsPaused)
        {
            tables.RequestFlush();
        }

        return new Step(state.Tables.Pin(), state.Tables.Totals, order, IsFlushing: order is null && (!tables.IsPaused || tables.IsSaving));
    }

    private async Task DivideTablesAsync(Step step, bool needsChild)
    {
        ReleaseHalves();
        if (step.Tables is { } source)
        {
            // The parent's result depends on the leases in the other half. If the child exists, that half is only a temporary table of the parent.
            _halves = (source.Tables.Mark, await WriteAsync(bucket, isChild: false), null);
            _halves.Moved = await WriteAsync(needsChild ? _child : bucket, isChild: true);
        }

        Task<TableHalf> WriteAsync(BucketId owner, bool isChild) => services.Threads.Work.CallBlockingAsync(async () =>
        {
            var half = new TableHalf(range.Child, isChild);
            half.Pin = await services.Storage.Opened.Tables!.FlushAsync(owner, half.ToTableFlush(step.Tables!.Tables, step.Totals), services.Work.Stopping);
            return half;
        });
    }

    private async Task FinishAsync(SplitOrder order, bool savesChild)
    {
        var (parent, child) = order.Work.Run(bucket, _halves.Kept, _halves.Moved);
        var isTaken = false;
        try
        {
            if (savesChild)
            {
                var flush = child.HasTables ? child.BeginFlush() : null;
                var bytes = child.ResidentRecordBytes + (flush is null ? child.HistoryBytes : 0) + SnapshotOverheadBytes;
                var snapshot = new SnapshotOrder(flush?.View ?? child.TakeView(), order.Position) { Flush = flush, ExpectedBytes = bytes };
                (await services.Saver.SaveAsync(_child, snapshot)).Tables?.Dispose();
                services.Hosts.GetOrAddAsMember(_child)?.Post(new HostInput.Due());
            }

            isTaken = await services.VisitAsync(bucket, replica =>
            {
                replica.SplitBarrier.Complete(order, parent);
                return true;
            });
        }
        finally
        {
            child.Tables.Release();

            // After a cancellation, the turn may still take the parent.
            (isTaken || services.Work.Stopping.IsCancellationRequested ? null : parent)?.Tables.Release();
        }
    }

    private void ReleaseHalves()
    {
        _halves.Kept?.Pin?.Dispose();
        _halves.Moved?.Pin?.Dispose();
        _halves = default;
    }

    private sealed record Step(TablePin? Tables, StoredTotals Totals, SplitOrder? Order, bool IsFlushing);
}
