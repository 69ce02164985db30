using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Changes the topology of a store, as an operator does. Each step throws <see cref="TimeoutException"/> if it takes too long.</summary>
internal sealed class SiloAdmin(IReadOnlyList<Uri> endpoints, ClusterSecurity security, TimeSpan stepTimeout, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private HttpStore? _store;

    // Created on first use, because the certificates are made when the first process starts.
    private HttpStore Store => _store ??=
        new(security.ForOperator(new StoreClientOptions { Endpoints = [.. endpoints], LearnsEndpoints = false, Timeout = AnswerTimeout }), time);

    /// <summary>Waits until the given silos are ready, and are the only ones of the store, and until no replica has to move.</summary>
    public async Task AwaitSettledAsync(IReadOnlyList<Uri> silos, CancellationToken cancellationToken)
    {
        using var probe = new ReadinessProbe(silos, new NemesisClock(time), security);
        await RepeatAsync("the silos did not settle", FindObstacleAsync, cancellationToken).ConfigureAwait(false);

        async Task<string?> FindObstacleAsync()
        {
            if (await probe.AwaitAllAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false) is [var unready, ..])
            {
                return unready;
            }

            var listed = (await Store.ListSilosAsync(cancellationToken).ConfigureAwait(false)).Silos;
            return listed.FirstOrDefault(static silo => silo is not { State: SiloTopologyEntry.Active, Reachable: true, MovesLeft: 0 }) is { } busy
                ? $"{busy.Name} is {(busy.Reachable ? busy.State : "unreachable")} with {busy.MovesLeft} moves left. {busy.WaitsFor}"
                : listed.Count == silos.Count ? null : $"the store lists {listed.Count} silos instead of {silos.Count}";
        }
    }

    public Task AwaitOkToStopAsync(string name, CancellationToken cancellationToken) => RepeatAsync(
        $"{name} could not be stopped",
        async () => (await Store.AdviseSiloStopAsync(name, cancellationToken).ConfigureAwait(false)).Obstacles is [var first, ..] ? first.Detail : null,
        cancellationToken);

    /// <summary>Drains a silo and removes it. No endpoint may lead to it.</summary>
    public async Task RemoveAsync(string name, CancellationToken cancellationToken)
    {
        await RepeatAsync($"{name} could not be drained", () => ChangeAsync("drain"), cancellationToken).ConfigureAwait(false);
        await RepeatAsync($"{name} could not be removed", () => ChangeAsync("remove"), cancellationToken).ConfigureAwait(false);

        async Task<string?> ChangeAsync(string action)
        {
            try
            {
                await Store.ChangeSiloAsync(name, action, isDryRun: false, cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound && action == "remove")
            {
                // An attempt whose response was lost has removed it.
            }

            return null;
        }
    }

    /// <summary>Repeats a change of a datacenter until the store accepts it.</summary>
    public async Task<StoreTopology> ChangeTopologyAsync(
        string complaint, Func<HttpStore, ValueTask<StoreTopology>> change, CancellationToken cancellationToken)
    {
        StoreTopology? changed = null;
        await RepeatAsync(complaint, ChangeAsync, cancellationToken).ConfigureAwait(false);
        return changed!;

        async Task<string?> ChangeAsync()
        {
            changed = await change(Store).ConfigureAwait(false);
            return null;
        }
    }

    public Task AwaitMovesAsync(string after, StoreTopology changed, CancellationToken cancellationToken) => RepeatAsync(
        $"not all buckets had moved after {after}",
        async () => await Store.GetTopologyAsync(null, cancellationToken).ConfigureAwait(false) is var now && now.Epoch >= changed.Epoch && now.Done
            ? null
            : $"{now.SettledBuckets} of {now.Buckets} buckets are at their assigned datacenters",
        cancellationToken);

    /// <summary>Orders a doubling of every keyspace that can split, and waits until the default one has begun.</summary>
    public async Task BeginSplitsAsync(CancellationToken cancellationToken)
    {
        StoreKeyspace[]? keyspaces = null;
        await RepeatAsync("the split could not be ordered", OrderAsync, cancellationToken).ConfigureAwait(false);
        await RepeatAsync("the split did not begin", FindObstacleAsync, cancellationToken).ConfigureAwait(false);

        async Task<string?> OrderAsync()
        {
            keyspaces ??= [.. await Store.ListKeyspacesAsync(cancellationToken: cancellationToken).ConfigureAwait(false)];
            foreach (var keyspace in keyspaces.Where(static each => each.Buckets > 1))
            {
                var doubled = 2 * (keyspace.BucketsInUse ?? keyspace.Buckets);
                await Store.SplitKeyspaceAsync(keyspace.Name, doubled, isDryRun: false, cancellationToken).ConfigureAwait(false);
            }

            return null;
        }

        async Task<string?> FindObstacleAsync()
        {
            var split = await Store.GetSplitAsync(StoreKeyspace.DefaultName, cancellationToken).ConfigureAwait(false);
            return split.SplitBuckets > 0 || split.Buckets == split.WantedBuckets ? null : split.WaitsFor ?? "no bucket has split";
        }
    }

    public Task AwaitSplitsAsync(CancellationToken cancellationToken) => RepeatAsync(
        "the split did not finish",
        async () => (await Store.ListKeyspacesAsync(cancellationToken: cancellationToken).ConfigureAwait(false))
            .Where(static each => each.SplittingTo is not null).Select(static each => $"{each.Name} still has {each.Buckets} buckets").FirstOrDefault(),
        cancellationToken);

    public void Dispose() => _store?.Dispose();

    private async Task RepeatAsync(string complaint, Func<Task<string?>> findObstacle, CancellationToken cancellationToken)
    {
        for (var since = time.GetTimestamp(); ; await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false))
        {
            string? obstacle;
            try
            {
                obstacle = await findObstacle().ConfigureAwait(false);
            }
            catch (StoreException refusal)
            {
                obstacle = refusal.Message;
            }

            if (obstacle is null)
            {
                return;
            }

            if (time.GetElapsedTime(since) >= stepTimeout)
            {
                throw new TimeoutException($"For {stepTimeout.TotalSeconds:0} s {complaint}: {obstacle}");
            }
        }
    }
}
