using OrleansStore.Service;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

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

    // The id that the local leases of this owner share. It changes only if a revoke may still arrive.
    private long _localNumber = (number + 1L) << 32;

    private TimeSpan Now => World.Time;

    protected override async Task WorkAsync()
    {
        List<Task> leases = [];
        await Task.WhenAll(OwnInTurnAsync(), RepeatAsync(Cluster.Faults.IsLong ? 3_000 : 1_000, () =>
        {
            leases.Add(Cluster.IsHostile && Cluster.Faults.ClocksAgree ? RenewAtHalfTimeAsync() : Task.CompletedTask);
            return Task.CompletedTask;
        }));
        await Task.WhenAll(leases);
    }

    /// <summary>Renews a lease just when its leader writes its end, and then relies on the whole time to live.</summary>
    private async Task RenewAtHalfTimeAsync()
    {
        var lease = new LeaseId(new UInt128((ulong)number + 1, ++_lastMark));
        if (await WriteAsync(Transaction.Of(Operation.Grant(lease, MaxTimeToLive), Guard.NotExists(lease.Key))) is { Status: WriteStatus.Applied })
        {
            await World.Delay((MaxTimeToLive * 0.48) + World.Milliseconds(200));
            var sentAt = Now;
            if (await AskAsync(lease.KeepAliveKey) == true)
            {
                Believe(lease, sentAt, MaxTimeToLive);
            }
        }
    }

    private async Task OwnInTurnAsync()
    {
        while (!IsStopped)
        {
            await World.Delay(World.Milliseconds(1_000));
            if (!IsStopped)
            {
                if (Next(2) == 0)
                {
                    await OwnLocalLeasesAsync();
                }

                await OwnAsync(
                    new LeaseId(new UInt128((ulong)number + 1, ++_lastMark)),
                    TimeSpan.FromMilliseconds(1_000 + Next((int)MaxTimeToLive.TotalMilliseconds - 1_000)));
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
            await World.Delay(Next(10) == 0 ? timeToLive * 2 : World.Milliseconds((int)timeToLive.TotalMilliseconds / 3));
            sentAt = Now;
            var isAlive = Next(4) == 0 ? null : await AskAsync(lease.KeepAliveKey);
            if (isAlive == true)
            {
                Cluster.Reached("lease kept without free space", Cluster.Datacenters.All(static each => each.Silo?.ClusterView.RefusesWritesWith is not null));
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

    /// <summary>Grants local leases under one id in quick succession. Nothing that is left of one of them may end the next one early.</summary>
    private async Task OwnLocalLeasesAsync()
    {
        for (var rounds = 1 + Next(3); rounds > 0 && !IsStopped; rounds--)
        {
            var lease = LocalLease.IdOf(_localNumber);
            var terms = new LocalLease(TimeSpan.FromSeconds(1 + Next(3)), Next(2) == 0 ? LeaseEnd.Delete : LeaseEnd.Release, TimeSpan.FromSeconds(Next(2)));
            var sentAt = Now;
            if (await WriteAsync(Transaction.Of(terms.Grant(lease, ++_lastMark), Guard.NotExists(lease.Key))) is not { Status: WriteStatus.Applied })
            {
                return;
            }

            var key = Enumerable.Range(0, int.MaxValue).Select(index => StoreKey.FromText($"{SimMarks.LocalPrefix}{number}-{index}"))
                .First(each => Cluster.BucketOf(each) == Cluster.BucketOf(lease.Key));
            await WriteAsync(Transaction.Of(Operation.Put(key, SimMarks.ToValue(((ulong)(0xC000 + number) << 32) | ++_lastMark), owner: lease.Owner)));
            await KeepLocalLeaseAsync(lease, terms.TimeToLive, sentAt);
            if (Next(4) == 0)
            {
                return;
            }

            var isSettled = await WriteAsync(Transaction.Of(Operation.Delete(lease.Key))) is { Status: WriteStatus.Applied or WriteStatus.NotFound };
            _localNumber += isSettled ? 0 : 1;
        }
    }

    private async Task KeepLocalLeaseAsync(LeaseId lease, TimeSpan timeToLive, TimeSpan confirmedAt)
    {
        for (var steps = Next(4); steps > 0; steps--)
        {
            // The pause is often longer than half of the time to live, so the leader writes the end and must take it back.
            await World.Delay(World.Milliseconds((int)(timeToLive.TotalMilliseconds * Trust)));
            var sentAt = Now;
            var isAlive = await AskAsync(lease.KeepAliveKey);
            if (isAlive == true)
            {
                confirmedAt = sentAt;
                Cluster.Reached("local lease kept");
            }
            else if (isAlive == false && Cluster.Faults.ClocksAgree && Now < confirmedAt + (timeToLive * Trust))
            {
                Cluster.Checks.Report(new Violation(VerifiedProperty.Leases, $"the local lease {lease}, confirmed at {confirmedAt}, ended before {Now}"));
            }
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

        var call = store.ReadAsync(key, ReadConsistency.Linearizable, new RequestContext(Timeout, Insider), CancellationToken.None).AsTask();
        if (!await AnswersWithinAsync(call, Timeout + Grace))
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

        var call = store.WriteAsync(transaction, default, new RequestContext(Timeout, Insider), CancellationToken.None).AsTask();
        return await AnswersWithinAsync(call, Timeout + Grace) ? (await call).Result : null;
    }
}
