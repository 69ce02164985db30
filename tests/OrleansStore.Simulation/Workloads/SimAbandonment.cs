using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>A phase after the faults, in which clients cancel or die while the leaders change more often than their time to live.</summary>
/// <remarks>Their locks and leases must end within a bound. A lock and a lease whose owners stay alive must survive the same leader changes.</remarks>
internal sealed class SimAbandonment(SimCluster cluster) : SimUser(cluster)
{
    private const int StepsPerLeader = 4;

    // The part of the time to live on which an owner relies. Clocks differ in rate by at most 4 %.
    private const double Trust = 0.9;

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    // The first new leader gives the full time once more. The rest allows for elections and for the difference between wall clocks.
    private static readonly TimeSpan Bound = (2 * TimeToLive) + TimeSpan.FromSeconds(6);

    // Longer than the bound, so a waiter that is mistaken for a holder is found.
    private static readonly TimeSpan WaiterTimeToLive = Bound + TimeSpan.FromSeconds(6);

    private readonly List<(string What, VerifiedProperty Property, StoreKey Key)> _abandoned = [];
    private ulong _lastNonce = 0xD000UL << 32;

    private RequestContext Context => new(Timeout, Insider);

    public override void Finish()
    {
        CancelWaiter();
        var (liveLock, liveLease) = (Join("{kept}", TimeToLive), Grant());
        Abandon("the place of a dead waiter", VerifiedProperty.Locks, liveLock is null ? null : Join("{kept}", WaiterTimeToLive)?.Key);
        Abandon("the lock of a dead holder", VerifiedProperty.Locks, Join("{dead}", TimeToLive)?.Key);
        Abandon("the lease of a dead client", VerifiedProperty.Leases, Grant()?.Key);
        for (var (step, end) = (0, World.Time + Bound); _abandoned.Count > 0; step++)
        {
            if (World.Time > end)
            {
                var (what, property, _) = _abandoned[0];
                throw new SimulationViolationException(new Violation(property, $"{what} has not ended after {Bound} of frequent leader changes"));
            }

            if (step % StepsPerLeader == 0)
            {
                KeepAlive(liveLock, liveLease);
                ChangePrimary(step / StepsPerLeader);
            }

            World.RunFor(Step);
            _abandoned.RemoveAll(left => HasEnded(left.Key));
        }

        Cluster.Reached("abandoned under leader changes");
    }

    /// <summary>A waiter cancels a poll that the leader still keeps, and its turn comes right afterwards.</summary>
    private void CancelWaiter()
    {
        if (Join("{cancelled}", TimeToLive) is not { } holder || Join("{cancelled}", WaiterTimeToLive) is not { } waiter)
        {
            return;
        }

        var term = TermOf(waiter.Name);
        using var cancellation = new CancellationTokenSource();
        var isWaiting = Read(waiter.Key) is { Status: ReadStatus.Found, RetryAfter: not null };
        Call(store => store.ReadAsync(waiter.Key, ReadConsistency.Linearizable, Context, cancellation.Token), patience: Step);
        cancellation.Cancel();
        var isReleased = Write(Transaction.Of(Operation.Delete(holder.Key))) is not null;

        // A leader change before the waiter's first checkpoint makes it look like a holder. That is a documented limit.
        World.RunFor(Timeout);
        if (isWaiting && isReleased && TermOf(waiter.Name) == term)
        {
            Abandon("the lock of a waiter that cancelled", VerifiedProperty.Locks, waiter.Key);
            Cluster.Reached("waiter cancelled before its turn");
        }
    }

    private void Abandon(string what, VerifiedProperty property, StoreKey? key)
    {
        if (key is { } left)
        {
            _abandoned.Add((what, property, left));
        }
    }

    private void KeepAlive(LockToken? token, LeaseId? lease)
    {
        var until = World.Time + (TimeToLive * Trust);
        if (token is { } held && Read(held.Key) is { Status: ReadStatus.Found, RetryAfter: null })
        {
            Cluster.Checks.Locks.ObserveBelief(held, until);
        }

        if (lease is { } id && Read(id.KeepAliveKey) is { Status: ReadStatus.Found })
        {
            Cluster.Checks.Leases.ObserveBelief(id, until);
        }
    }

    private void ChangePrimary(int round)
    {
        var names = Cluster.Placement.Topology.Datacenters.Where(static each => !each.IsDraining).Select(static each => each.Name).ToList();
        var spec = new KeyspaceWish(Cluster.WorkKeyspace) { Primary = names[round % names.Count] };
        Call(store => store.PutKeyspaceAsync(spec, CancellationToken.None), Step);
    }

    /// <summary>Looks for a record with a scan, which is not a keep-alive and keeps the bucket awake.</summary>
    private bool HasEnded(StoreKey key)
    {
        var range = KeyRange.Of(key);
        var request = new ScanRequest(key.Namespace, default, range.Start, range.End, limit: 1);
        return Call(store => store.ScanAsync(request, Context, CancellationToken.None), Timeout) is { Status: ReadStatus.Found, Records.IsEmpty: true };
    }

    private Term TermOf(StoreKey name) => Cluster.Datacenters.Max(datacenter => datacenter.Silo?.StatusOf(Cluster.BucketOf(name))?.Term ?? Term.None);

    private LockToken? Join(string name, TimeSpan timeToLive)
    {
        var asked = new LockToken(StoreKey.FromText(name), Revision.None, ++_lastNonce);
        return Write(Transaction.Of(Operation.Lock(asked, timeToLive, waits: true))) is { } fence ? new LockToken(asked.Name, fence, asked.Nonce) : null;
    }

    private LeaseId? Grant()
    {
        var lease = new LeaseId(++_lastNonce);
        return Write(Transaction.Of(Operation.Grant(lease, TimeToLive))) is null ? null : lease;
    }

    private Revision? Write(Transaction transaction) =>
        Call(store => store.WriteAsync(transaction, default, Context, CancellationToken.None), Timeout).Result is { Status: WriteStatus.Applied } result
            ? result.Revision
            : null;

    private ReadResult? Read(StoreKey key) =>
        Call(store => store.ReadAsync(key, ReadConsistency.Linearizable, Context, CancellationToken.None), Timeout).Result;

    /// <summary>Runs a call in the first datacenter that is up. Returns the default value if there is no answer in time.</summary>
    private T? Call<T>(Func<StoreRouter, ValueTask<T>> call, TimeSpan patience)
    {
        if (Cluster.Datacenters.FirstOrDefault(static each => each is { IsUp: true, IsPaused: false }) is not { Store: { } store } datacenter)
        {
            return default;
        }

        var task = datacenter.Process.Start(async () => await call(store));
        for (var end = World.Time + patience; !task.IsCompleted && World.Time < end;)
        {
            World.RunFor(TimeSpan.FromMilliseconds(5));
        }

        return task.IsCompleted ? task.GetAwaiter().GetResult() : default;
    }
}
