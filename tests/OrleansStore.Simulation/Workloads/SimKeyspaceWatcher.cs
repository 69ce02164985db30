using System.Security.Claims;
using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Watches the keyspaces of a <see cref="SimTenant"/>, which are deleted and created again under one name.</summary>
/// <remarks>A watch must end if its keyspace is deleted, its token must not resume in the next keyspace, and no other token may be refused.</remarks>
internal sealed class SimKeyspaceWatcher(SimCluster cluster, string name)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxTimeToEnd = TimeSpan.FromSeconds(10);
    private static readonly WatchRequest Everything = WatchRequest.ForRange(NamespaceId.Default);

    private (SimDatacenter Datacenter, IStoreService Process, Task Run, Action Cancel)? _watch;
    private (KeyspaceId Keyspace, string Text)? _token;

    private bool IsWatching => _watch is { Run.IsCompleted: false } watch && watch.Datacenter.Store == watch.Process;

    /// <summary>Starts a watch from the last token unless one is running.</summary>
    public async Task EnsureWatchingAsync(KeyspaceId keyspace)
    {
        var datacenter = cluster.Datacenters[cluster.World.Random.Next(cluster.Datacenters.Count)];
        if (IsWatching || datacenter is not { Store: { } process, IsPaused: false } || datacenter.Silo?.Placement.In(keyspace) is null)
        {
            return;
        }

        await CloseAsync();
        var cancel = new CancellationTokenSource();
        _watch = (datacenter, process, WatchAsync(process, keyspace, cancel.Token), cancel.Cancel);
    }

    /// <summary>Checks that the watch ends soon after its datacenter has learnt of the deletion.</summary>
    public async Task CheckEndsAsync(KeyspaceId deleted)
    {
        // Only time in which the process runs counts. A fault may keep it from learning of the deletion for as long as the check lasts.
        var (running, giveUpAt) = (TimeSpan.Zero, cluster.World.Time + (2 * MaxTimeToEnd));
        while (IsWatching && running <= MaxTimeToEnd && cluster.World.Time < giveUpAt)
        {
            await cluster.World.Delay(Step);
            running += _watch!.Value.Datacenter is { IsPaused: false } datacenter && datacenter.Silo?.Placement.In(deleted) is null ? Step : TimeSpan.Zero;
        }

        if (IsWatching && running > MaxTimeToEnd)
        {
            Report($"a watch of the deleted keyspace {deleted} is still open after {MaxTimeToEnd.TotalSeconds} s");
        }

        await CloseAsync();
    }

    private async Task CloseAsync()
    {
        if (_watch is { } watch)
        {
            _watch = null;
            watch.Cancel();
            if (watch.Run.IsFaulted)
            {
                await watch.Run;
            }
        }
    }

    private async Task WatchAsync(StoreRouter process, KeyspaceId keyspace, CancellationToken cancellationToken)
    {
        var from = _token;
        var isStale = from is { } token && token.Keyspace != keyspace;
        try
        {
            var store = await process.OpenKeyspaceAsync(name, cancellationToken);
            await foreach (var each in store.WatchAsync(Everything with { From = from?.Text }, new ClaimsPrincipal(), cancellationToken))
            {
                cancellationToken.ThrowIfCancellationRequested();
                Take(each, keyspace, isStale);
            }
        }
        catch (StoreException reason) when (reason.IsTransient || reason.Code is ErrorCode.KeyspaceNotFound or ErrorCode.KeyspaceDeleting)
        {
            cluster.Reached(reason.IsTransient ? "watch of a keyspace unavailable" : "watch ended with its keyspace");
        }
    }

    private void Take(WatchEvent received, KeyspaceId keyspace, bool isStale)
    {
        if (received.Kind == WatchEventKind.Compacted)
        {
            _token = null;
            if (isStale)
            {
                cluster.Reached("token of a deleted keyspace refused");
            }
            else if (received.Oldest == Revision.None && cluster.Faults.SurvivesLosses)
            {
                Report($"a valid token was refused: {received.Detail}");
            }
        }
        else if (!isStale)
        {
            _token = received.Token is { } text ? (keyspace, text) : _token;
        }
        else if (received.Kind != WatchEventKind.Open)
        {
            Report($"a token of a deleted keyspace resumed in keyspace {keyspace}");
        }
    }

    private void Report(string what) => cluster.Checks.Report(new Violation(VerifiedProperty.Watches, what));
}
