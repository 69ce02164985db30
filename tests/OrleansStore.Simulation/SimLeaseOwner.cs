using OrleansStore.Service;
using OrleansStore.Service.Routing;

namespace OrleansStore.Simulation;

/// <summary>
/// Makes a lease, puts records of many buckets under it and keeps it alive; then it ends it, dies, or stands still for so long that it is over, and goes on
/// putting all the same.
/// </summary>
internal sealed class SimLeaseOwner(SimCluster cluster, int number) : SimUser(cluster)
{
    /// <summary>Longer than any lease is told to live: what is left of one after that will never go.</summary>
    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromSeconds(5);

    // What is left of the time to live for clocks that do not run alike: they are 4 % apart at most.
    private const double Trust = 0.9;
    private const int KeyCount = 16;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private ulong _lastMark;

    private TimeSpan Now => Cluster.World.Time;

    private StoreRouter? AnyStore() => Cluster.Datacenters[Next(Cluster.Datacenters.Count)] is { Store: { } store, IsStopped: false } ? store : null;

    protected override async Task WorkAsync()
    {
        while (!IsStopped)
        {
            await Cluster.World.Delay(Cluster.World.Milliseconds(1_000), Scheduler);
            if (!IsStopped)
            {
                IsBusy = true;
                await OwnAsync(
                    new LeaseId(new UInt128((ulong)number + 1, ++_lastMark)),
                    TimeSpan.FromMilliseconds(1_000 + Next((int)MaxTimeToLive.TotalMilliseconds - 1_000)));
                IsBusy = false;
            }
        }
    }

    private async Task OwnAsync(LeaseId lease, TimeSpan timeToLive)
    {
        var sentAt = Now;
        if (await WriteAsync(Transaction.Of(Operation.Grant(lease, timeToLive), Guard.NotExists(lease.Key))) is not { Status: WriteStatus.Applied })
        {
            return;
        }

        Believe(lease, sentAt, timeToLive);
        for (var steps = 2 + Next(10); steps > 0 && !IsStopped; steps--)
        {
            // At times it stands still, and does not know for how long.
            await Cluster.World.Delay(Next(10) == 0 ? timeToLive * 2 : Cluster.World.Milliseconds((int)timeToLive.TotalMilliseconds / 3), Scheduler);
            sentAt = Now;
            var isAlive = Next(4) == 0 ? null : await AskAsync(lease.KeepAliveKey);
            if (isAlive == true)
            {
                Believe(lease, sentAt, timeToLive);
            }
            else if (isAlive == false)
            {
                Cluster.Checks.Leases.ObserveEndOfBelief(lease);
                Cluster.Reached("lease over");
            }

            // Also where it has just heard that the lease is over: what it puts then must not stay.
            var put = Operation.Put(
                StoreKey.FromText($"leased-{Next(KeyCount)}"), SimMarks.ToValue(((ulong)(0xC000 + number) << 32) | ++_lastMark), owner: lease.Owner);
            var written = await WriteAsync(Transaction.Of(put));
            Cluster.Reached($"leased put {written?.Status ?? WriteStatus.OutcomeUnknown}");
            if (Next(4) == 0 && await AskAsync(lease.StateKey) == true)
            {
                Cluster.Reached("lease described");
            }
        }

        if (Next(3) > 0)
        {
            Cluster.Checks.Leases.ObserveEndOfBelief(lease);
            await WriteAsync(Transaction.Of(Operation.Delete(lease.Key)));
        }
        else
        {
            Cluster.Reached("lease of a dead client");
        }
    }

    private void Believe(LeaseId lease, TimeSpan sentAt, TimeSpan timeToLive)
    {
        if (Cluster.Faults.ClocksAgree)
        {
            Cluster.Checks.Leases.ObserveBelief(lease, sentAt + (timeToLive * Trust));
        }
    }

    /// <returns>Whether the lease lives; null where there was no answer.</returns>
    private async Task<bool?> AskAsync(StoreKey key)
    {
        if (AnyStore() is not { } store)
        {
            return null;
        }

        var call = store.ReadAsync(key, ReadConsistency.Linearizable, new RequestContext(Timeout, Principal), CancellationToken.None).AsTask();
        if (await Task.WhenAny(call, Cluster.World.Delay(Timeout + Grace, Scheduler).AsTask()) != call)
        {
            return null;
        }

        return (await call).Result.Status switch { ReadStatus.Found => true, ReadStatus.NotFound => false, _ => null };
    }

    private async Task<WriteResult?> WriteAsync(Transaction transaction)
    {
        if (AnyStore() is not { } store)
        {
            return null;
        }

        var call = store.WriteAsync(transaction, default, new RequestContext(Timeout, Principal), CancellationToken.None).AsTask();
        return await Task.WhenAny(call, Cluster.World.Delay(Timeout + Grace, Scheduler).AsTask()) == call ? (await call).Result : null;
    }
}
