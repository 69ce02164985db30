using OrleansStore.Discovery.State;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;

namespace OrleansStore.Discovery.Views;

/// <summary>Keeps a copy of the registry in memory, which one watch updates. Safe for concurrent use.</summary>
/// <remarks>Until the keyspace exists, it only waits for a change of the topology. During an outage it keeps the last state.</remarks>
internal sealed class RegistryView(RegistryStore store)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan FaultDelay = TimeSpan.FromSeconds(5);

    private volatile Snapshot _snapshot = new(null, RegistryState.Empty);

    // The token after which the watch resumes; null if the registry must be listed again. Only the worker uses it.
    private string? _token;

    public RegistryState State => _snapshot.State;

    /// <summary>Signals the topics of every change after <see cref="State"/> has it, and all topics when the watch ends or starts anew.</summary>
    public TopicSignals Signals { get; } = new();

    public void Start(WorkGroup work) => work.Start("service-registry", new Pacing(TimeSpan.Zero, FaultDelay), FollowOnceAsync);

    /// <summary>Returns the state that this process knows, without asking other datacenters. It waits only for the first listing.</summary>
    /// <exception cref="StoreException">The registry was not loaded in time.</exception>
    public async ValueTask<RegistryState> ReadStaleAsync(Deadline deadline, CancellationToken cancellationToken) =>
        store.Known is { } keyspace ? await ReachAsync(keyspace, Revision.None, deadline, cancellationToken) : RegistryState.Empty;

    /// <summary>Returns a state that has every change which was acknowledged before the call.</summary>
    /// <exception cref="StoreException">The leader could not be reached in time.</exception>
    public async ValueTask<RegistryState> ReadAsync(Deadline deadline, CancellationToken cancellationToken) =>
        await CatchUpAsync(RegistryKeys.Version, deadline, cancellationToken) ?? RegistryState.Empty;

    /// <summary>As <see cref="ReadAsync"/>, for one node. It does not wait for the changes of other nodes.</summary>
    public async ValueTask<NodeState> ReadNodeAsync(string node, Deadline deadline, CancellationToken cancellationToken) =>
        (await CatchUpAsync(RegistryKeys.Of(node, RecordKind.Version), deadline, cancellationToken))?.NodeOf(node) ?? NodeState.Empty;

    /// <summary>Reads a version record at the leader, and waits until the view has its revision. Returns null if the record does not exist.</summary>
    private async ValueTask<RegistryState?> CatchUpAsync(StoreKey version, Deadline deadline, CancellationToken cancellationToken)
    {
        if (await store.FindAsync(deadline.Remaining, cancellationToken) is not { } keyspace)
        {
            return null;
        }

        var (_, _, read) = await keyspace.Service.ReadAsync(version, ReadConsistency.Linearizable, deadline.Context, cancellationToken);
        return read.Record is { } record ? await ReachAsync(keyspace, record.ModifyRevision, deadline, cancellationToken)
            : read.Status == ReadStatus.NotFound ? null
            : throw RegistryStore.Failure(write: null, read.Status);
    }

    private async ValueTask<RegistryState> ReachAsync(KeyspaceRouter keyspace, Revision revision, Deadline deadline, CancellationToken cancellationToken)
    {
        while (true)
        {
            var snapshot = _snapshot;
            if (snapshot.Keyspace == keyspace && snapshot.State.Revision >= revision)
            {
                return snapshot.State;
            }

            if (!await deadline.TryWaitAsync(snapshot.Replaced.Task, cancellationToken))
            {
                throw RegistryStore.Failure(write: null);
            }
        }
    }

    /// <summary>Runs one watch to its end. If the keyspace does not exist, it waits for the next topology instead.</summary>
    private async Task<TimeSpan> FollowOnceAsync(CancellationToken stopping)
    {
        var adopted = store.Router.Environment.TopologyAdopted;
        var nextTopology = adopted.Next;
        var keyspace = store.Known;
        if (_snapshot.Keyspace is { } followed && followed != keyspace)
        {
            _token = null;
            Publish(new(null, RegistryState.Empty), topics: null);
        }

        if (keyspace is null)
        {
            await adopted.WaitAsync(nextTopology, timeout: null, stopping);
            return TimeSpan.Zero;
        }

        try
        {
            await FollowAsync(keyspace, stopping);
        }
        catch (StoreException refusal)
        {
            // An outage or a deleted keyspace. Queries report either by themselves. A token can be refused after a restore.
            _token = refusal.Code == ErrorCode.BadRequest ? null : _token;
        }
        catch
        {
            _token = null;
            throw;
        }
        finally
        {
            // Linearizable queries must find out whether this datacenter is cut off, instead of waiting for changes that do not arrive.
            Signals.Signal(topics: null);
        }

        return RetryDelay;
    }

    private async Task FollowAsync(KeyspaceRouter keyspace, CancellationToken stopping)
    {
        var request = RegistryKeys.Watch with { Initial = true, From = _token };
        var listing = _token is null ? RegistryState.Empty : null;
        await foreach (var change in keyspace.Service.WatchAsync(request, RegistryStore.OwnContext(FaultDelay), stopping))
        {
            if (store.Known != keyspace)
            {
                // A restore has begun. Its records arrive in the order of their keys, so the states in between are not consistent.
                _token = null;
                return;
            }

            HashSet<Topic> topics = [];
            switch (change.Kind)
            {
                case WatchEventKind.Change when listing is not null:
                    listing = listing.Apply(change.Changes!, topics);
                    break;
                case WatchEventKind.Change:
                    Publish(new(keyspace, State.Apply(change.Changes!, topics)), topics);
                    break;
                case WatchEventKind.Listed when listing is not null:
                    Publish(new(keyspace, listing.ForgetIndexes()), topics: null);
                    listing = null;
                    break;
                case WatchEventKind.Compacted:
                    _token = null;
                    return;
            }

            _token = listing is null ? change.Token ?? _token : null;
        }
    }

    private void Publish(Snapshot snapshot, IEnumerable<Topic>? topics)
    {
        var previous = _snapshot;
        _snapshot = snapshot;
        previous.Replaced.SetResult();
        Signals.Signal(topics);
    }

    /// <summary>A state, and the keyspace from which it was loaded. A keyspace that is deleted and created again has another router.</summary>
    private sealed record Snapshot(KeyspaceRouter? Keyspace, RegistryState State)
    {
        // Its waiters yield by themselves, which keeps them on their scheduler.
        public TaskCompletionSource Replaced { get; } = new();
    }
}
