using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Creates, changes and deletes keyspaces while the store runs. The same for every engine.</summary>
/// <remarks>
/// <para>A change is done when the buckets of a majority of the datacenters go by it. Whoever does not know a keyspace asks a majority before it says so: the two share a datacenter.</para>
/// <para>Deleting takes two epochs. In the first the keyspace is closed: whoever has gone over takes nothing for its buckets any more. Once so many have that no majority of voters is left among the others, no bucket
/// can commit, nor renew the lease of its leader; and when that has run out nothing is read. So nobody is told of a change that is gone, and no later keyspace of that name can be taken for this one. Then it is removed.</para>
/// </remarks>
internal sealed class KeyspaceChanges(BucketSilo silo, IDatacenterUplink uplink, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan StragglerPatience = TimeSpan.FromSeconds(2);

    /// <summary>As <see cref="Service.IStoreService.PutKeyspaceAsync"/>.</summary>
    public Task<KeyspaceStatus> PutAsync(KeyspaceWish wish, CancellationToken cancellationToken) => InTimeAsync(async token =>
    {
        var isNew = false;
        wish = wish.Primary == KeyspaceWish.Here && !uplink.Topology.Datacenters.Any(static each => each.Name == KeyspaceWish.Here) ? wish with { Primary = uplink.Local.Name } : wish;
        var next = await ChangeAsync(topology =>
        {
            var granted = KeyspacePlan.Put(topology, wish, new MemberDirectory(uplink).Current);
            isNew |= granted.LastKeyspace != topology.LastKeyspace;
            return granted;
        }, token);
        await UntilAsync(next.Epoch, holders => IsMajority(next, holders), token);
        await AwaitReachableAsync(next.Epoch, token);
        return KeyspaceStatus.Of(next, next.FindKeyspace(wish.Name)) with { IsNew = isNew };
    }, cancellationToken);

    /// <summary>As <see cref="Service.IStoreService.DeleteKeyspaceAsync"/>.</summary>
    public Task DeleteAsync(string name, CancellationToken cancellationToken) => InTimeAsync(async token =>
    {
        var closed = await ChangeAsync(topology => KeyspacePlan.Close(topology, name), token);
        var keyspace = KeyspacePlan.Find(closed, name);
        var others = await UntilAsync(closed.Epoch, holders => closed.Datacenters.Length - holders <= FewestReplicas(closed, keyspace) / 2, token);
        if (others > 0)
        {
            // One of them may lead, and read without a round while its lease lasts.
            await Task.Delay(silo.Options.Raft.LeaseDuration, time, token);
        }

        await ChangeAsync(topology => KeyspacePlan.Remove(topology, keyspace), token);
        return others;
    }, cancellationToken);

    /// <summary>As <see cref="Service.Routing.IStoreStatusSource.FindLatestEpochAsync"/>.</summary>
    public async ValueTask<Epoch> FindLatestEpochAsync()
    {
        var epochs = await silo.AskEpochsAsync();
        return IsMajority(uplink.Topology, epochs.Count)
            ? epochs.Values.Max()
            : throw new StoreException(ErrorCode.Unavailable, "Too few datacenters have answered to know all keyspaces.", isTransient: true);
    }

    /// <summary>Has the datacenters agree on another topology, after whatever change is under way here.</summary>
    private async Task<Topology> ChangeAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await uplink.ChangeTopologyAsync(apply, change: null, cancellationToken);
            }
            catch (StoreException reason) when (reason.Code == ErrorCode.Throttled)
            {
                await Task.Delay(AskInterval, time, cancellationToken);
            }
        }
    }

    /// <summary>Waits until enough datacenters go by a topology.</summary>
    /// <returns>How many do not, or have not answered.</returns>
    private async Task<int> UntilAsync(Epoch epoch, Func<int, bool> areEnough, CancellationToken cancellationToken)
    {
        while (true)
        {
            var holders = (await silo.AskEpochsAsync()).Count(answer => answer.Value >= epoch);
            if (areEnough(holders))
            {
                return Math.Max(0, uplink.Topology.Datacenters.Length - holders);
            }

            await Task.Delay(AskInterval, time, cancellationToken);
        }
    }

    /// <summary>Gives the other datacenters that answer a moment, too: one of them may lead the bucket of the caller's next write, which should meet the new policy.</summary>
    private async Task AwaitReachableAsync(Epoch epoch, CancellationToken cancellationToken)
    {
        for (var since = time.GetTimestamp(); time.GetElapsedTime(since) < StragglerPatience && (await silo.AskEpochsAsync()).Values.Any(held => held < epoch);)
        {
            await Task.Delay(AskInterval, time, cancellationToken);
        }
    }

    private static bool IsMajority(Topology topology, int datacenters) => datacenters > topology.Datacenters.Length / 2;

    /// <summary>The fewest voters that a group may have, also one that has not followed the topology yet.</summary>
    private static int FewestReplicas(Topology topology, Keyspace keyspace) =>
        Math.Min(topology.PastGoals.Add(topology.Goal).Min(static goal => goal.ReplicasPerBucket), keyspace.FewestVoters > 0 ? keyspace.FewestVoters : int.MaxValue);

    private async Task<T> InTimeAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using var patience = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            return await work(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new StoreException(ErrorCode.OutcomeUnknown, "Too few datacenters have answered in time. The change may take effect all the same: ask again.", isTransient: true);
        }
    }
}
