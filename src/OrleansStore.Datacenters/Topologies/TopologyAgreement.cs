using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Proposes topologies that any process can compute, and waits for the datacenters to adopt them.</summary>
internal sealed class TopologyAgreement(BucketSilo silo, IDatacenterUplink uplink, FollowedTopology followed, TimeProvider time)
{
    public const string ReplacementAdvice = "If a machine is gone for good, start a new one under its name and address.";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan StragglerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(4);

    // If another silo holds the links, this one is not notified of a change that fails there.
    private static readonly TimeSpan ForeignChangeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Whether a majority of the silos that vote on topologies can be reached.</summary>
    public bool ReachesAcceptors => uplink.Acceptors is var acceptors && AcceptorCheck.CountReachable(silo, acceptors) > acceptors.Length / 2;

    /// <summary>Whether a silo is one of so few acceptors that every change needs it.</summary>
    public bool DependsOn(SiloId subject) => uplink.Acceptors is { Length: <= 2 } acceptors && acceptors.Contains(silo.Topology.Members.Current(subject));

    /// <summary>Waits briefly until a drained silo has handed over its vote on topologies, and the moves have been checked in the new epoch.</summary>
    public async Task AwaitHandoverAsync(SiloId drained, CancellationToken cancellationToken)
    {
        for (var since = time.GetTimestamp(); time.GetElapsedTime(since) < HandoverTimeout && IsPending();)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
        }

        bool IsPending() => silo.Moves is not { } moves || moves.Epoch != uplink.Topology.Epoch || (moves.IsComplete && DependsOn(drained));
    }

    /// <summary>Makes the datacenters agree on a new topology. Waits for any change that is already in progress here.</summary>
    public async Task<Topology> ChangeAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = uplink.Changed.Next;
            try
            {
                return await uplink.ChangeTopologyAsync(apply, change: null, cancellationToken);
            }
            catch (StoreException reason) when (reason.Code == ErrorCode.Throttled)
            {
                await uplink.Changed.WaitAsync(next, ForeignChangeTimeout, cancellationToken);
            }
            catch (StoreException reason) when (reason.Code == ErrorCode.Unavailable && !uplink.IsRemoved && DescribeMissingAcceptors() is not "" and var text)
            {
                throw new StoreException(ErrorCode.Unavailable, reason.Message + text, isTransient: true, reason);
            }
        }
    }

    /// <summary>Proposes a topology unless its predecessor has been replaced, and returns the topology that is in force afterwards.</summary>
    public Task<Topology> ProposeAsync(Topology next, CancellationToken cancellationToken) =>
        InTimeAsync(token => ChangeAsync(present => present.Epoch.Next == next.Epoch ? next : present, token), cancellationToken);

    /// <summary>Waits until this process and enough datacenters have adopted an epoch. Other datacenters can only be polled.</summary>
    /// <returns>The number of datacenters that have not adopted it or have not answered.</returns>
    public async Task<int> UntilAsync(Epoch epoch, Func<IReadOnlyCollection<SiloId>, bool> areEnough, CancellationToken cancellationToken)
    {
        await followed.WhenAdoptedAsync(epoch, cancellationToken);
        while (true)
        {
            var holders = (await silo.AskEpochsAsync()).Where(answer => answer.Value >= epoch).Select(static answer => answer.Key).ToList();
            if (areEnough(holders))
            {
                return uplink.Topology.DatacentersBeyond(holders).Count();
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Waits until this process has every change of a keyspace that was acknowledged before the call.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var epochs = await silo.AskEpochsAsync();
            if (uplink.Topology.IsKeyspaceMajority([.. epochs.Keys]))
            {
                await followed.WhenAdoptedAsync(epochs.Values.Max(), cancellationToken);
                return;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>
    /// Waits briefly for the other reachable datacenters. One of them may serve the caller's next request, which should see the change.
    /// </summary>
    public async Task AwaitReachableAsync(Epoch epoch, CancellationToken cancellationToken)
    {
        for (var since = time.GetTimestamp(); time.GetElapsedTime(since) < StragglerTimeout && (await silo.AskEpochsAsync()).Values.Any(held => held < epoch);)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Runs a change with a timeout.</summary>
    /// <exception cref="StoreException">The time ran out, so the outcome is unknown.</exception>
    public async Task<T> InTimeAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(MaxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await work(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var text = $"Too few datacenters answered in time. The change may still take effect. Try again.{DescribeMissingAcceptors()}";
            throw new StoreException(ErrorCode.OutcomeUnknown, text, isTransient: true);
        }
    }

    private string DescribeMissingAcceptors()
    {
        var silent = uplink.Topology.LivingSilos().Where(each => !silo.IsReachable(each.Id)).Select(static each => each.Name).ToList();
        return silent.Count == 0 || ReachesAcceptors
            ? string.Empty
            : $" The silos that vote on topology changes have no majority without {string.Join(", ", silent)}. {ReplacementAdvice}";
    }
}
