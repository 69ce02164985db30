using System.Collections.Immutable;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;
using OrleansStore.Service;
using OrleansStore.Service.Requests;

namespace OrleansStore.Discovery.Writes;

/// <summary>Changes one node at a time, by optimistic concurrency on the node's version record. Safe for concurrent use.</summary>
internal sealed class RegistryWriter(RegistryStore store, RegistryView view) : IDisposable
{
    // After a conflict, the writers of a node in this process take turns. Otherwise a host that starts many instances would mostly repeat its writes.
    private readonly SemaphoreSlim[] _turns = [.. Enumerable.Range(0, 64).Select(static _ => new SemaphoreSlim(1))];

    /// <summary>Applies an edit. Returns false if the edit returned null.</summary>
    /// <param name="node">The folded name of the node.</param>
    /// <param name="edit">Computes the new state from the current one. It may be called several times.</param>
    /// <param name="renewed">The ids of the checks whose time to live starts again.</param>
    /// <param name="deadline">The time for all attempts.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task<bool> EditAsync(
        string node, Func<NodeState, ValueTask<NodeState?>> edit, ImmutableArray<string> renewed, Deadline deadline, CancellationToken cancellationToken)
    {
        return RetryAsync(node, AttemptAsync, deadline, cancellationToken);

        async Task<bool?> AttemptAsync()
        {
            var before = await view.ReadNodeAsync(node, deadline, cancellationToken);
            if (await edit(before) is not { } after)
            {
                return false;
            }

            if (after.ItemCount > before.ItemCount && view.State.ItemCount >= RegistryLimits.MaxItems)
            {
                throw new StoreException(ErrorCode.QuotaExceeded, $"The registry is full: it has {RegistryLimits.MaxItems} nodes, instances and checks.");
            }

            if (view.State.MemoryBytes >= store.Memory.RegistryBytes && Grows(before, after))
            {
                throw new StoreException(
                    ErrorCode.QuotaExceeded,
                    $"The registry is full: it takes {store.Memory.RegistryBytes >> 20} MiB of memory. Deregister instances, or give the silos more memory.");
            }

            var steps = NodeSteps.Between(node, before, after, await RenewAsync(before, after, renewed, deadline, cancellationToken));
            return steps.IsEmpty || await CommitAsync(steps, deadline, cancellationToken) is [] ? true : null;
        }
    }

    /// <summary>Makes a session end with some checks of a node. Returns false if the session has ended, or the condition is false.</summary>
    /// <param name="node">The folded name of the node.</param>
    /// <param name="checkIds">The checks.</param>
    /// <param name="session">The lease of the session.</param>
    /// <param name="condition">Decides on the state in which the session is tied. It may be called several times.</param>
    /// <param name="deadline">The time for all attempts.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task<bool> TieAsync(
        string node, ImmutableArray<string> checkIds, LeaseId session, Func<NodeState, ValueTask<bool>> condition, Deadline deadline,
        CancellationToken cancellationToken)
    {
        return RetryAsync(node, AttemptAsync, deadline, cancellationToken);

        async Task<bool?> AttemptAsync()
        {
            var state = await view.ReadNodeAsync(node, deadline, cancellationToken);
            if (!await condition(state))
            {
                return false;
            }

            var ties = checkIds.Select(check => OrderedStep.Put(RegistryKeys.Session(node, check, session), default, lease: session));
            var failures = await CommitAsync([NodeSteps.RequireVersion(node, state), .. ties], deadline, cancellationToken);
            return failures.Contains(StepOutcome.LeaseNotFound) ? false : failures is [] ? true : null;
        }
    }

    public void Dispose() => Array.ForEach(_turns, static turn => turn.Dispose());

    // The results of existing checks are always recorded.
    private static bool Grows(NodeState before, NodeState after) => after.ItemCount > before.ItemCount
        || after.SizeOf(RecordKind.Node, "") > before.SizeOf(RecordKind.Node, "")
        || (after.Instances != before.Instances && after.Instances.Any(each => !ReferenceEquals(each.Value, before.Instances.GetValueOrDefault(each.Key))
            && after.SizeOf(RecordKind.Instance, each.Key) > before.SizeOf(RecordKind.Instance, each.Key)));

    /// <summary>Repeats an attempt while it returns null, which means a conflict.</summary>
    private async Task<bool> RetryAsync(string node, Func<Task<bool?>> attempt, Deadline deadline, CancellationToken cancellationToken)
    {
        if (await attempt() is { } first)
        {
            return first;
        }

        var turn = _turns[(uint)node.GetHashCode(StringComparison.Ordinal) % _turns.Length];
        if (await turn.WaitAsync(deadline.Remaining, cancellationToken))
        {
            try
            {
                while (!deadline.HasPassed)
                {
                    if (await attempt() is { } result)
                    {
                        return result;
                    }
                }
            }
            finally
            {
                turn.Release();
            }
        }

        throw new StoreException(ErrorCode.Throttled, "The node has too many concurrent changes. Nothing was changed. Retry after a delay.", isTransient: true);
    }

    /// <summary>Keeps the leases of TTL checks alive, which writes nothing. Returns new leases for the checks that have none left.</summary>
    /// <remarks>A new lease that is not used because of a conflict owns no record, and expires.</remarks>
    private async Task<Dictionary<string, LeaseId>> RenewAsync(
        NodeState before, NodeState after, ImmutableArray<string> ids, Deadline deadline, CancellationToken cancellationToken)
    {
        Dictionary<string, LeaseId> granted = [];
        foreach (var check in ids.Select(after.Checks.GetValueOrDefault).Where(NodeSteps.NeedsHeartbeat))
        {
            var keyspace = await OpenAsync(deadline, cancellationToken);
            if (before.Heartbeats.TryGetValue(check!.Id, out var lease) && before.Checks.GetValueOrDefault(check.Id)?.TimeToLive == check.TimeToLive
                && Served(await keyspace.ExecuteAsync(new KeepLeaseRequest(lease), deadline.Context, cancellationToken)).Status == CoordinationStatus.Ok)
            {
                continue;
            }

            var terms = new LocalLease(check.TimeToLive < StoreLimits.MinLeaseTimeToLive ? StoreLimits.MinLeaseTimeToLive : check.TimeToLive);
            granted[check.Id] = Served(await keyspace.ExecuteAsync(new GrantLocalLeaseRequest(terms), deadline.Context, cancellationToken)).Value;
        }

        return granted;
    }

    /// <summary>Returns the outcomes of the steps that failed. If there are any, nothing was changed.</summary>
    private async Task<StepOutcome[]> CommitAsync(ImmutableArray<OrderedStep> steps, Deadline deadline, CancellationToken cancellationToken)
    {
        var keyspace = await OpenAsync(deadline, cancellationToken);
        var (_, _, result) = await keyspace.ExecuteAsync(new OrderedRequest(new OrderedTransaction(steps)), deadline.Context, cancellationToken);
        return result.Status switch
        {
            WriteStatus.Applied => [],
            WriteStatus.PreconditionFailed => [.. result.Ordered!.Failures().Select(static step => step.Outcome)],
            _ => throw RegistryStore.Failure(result.Status),
        };
    }

    private async ValueTask<IStoreService> OpenAsync(Deadline deadline, CancellationToken cancellationToken) =>
        (await store.OpenAsync(deadline.Remaining, cancellationToken)).Service;

    // An unknown outcome of a grant says nothing about the registry, which has not been changed yet.
    private static CoordinationReply<T> Served<T>(CoordinationReply<T> reply) => reply.Status is CoordinationStatus.Ok or CoordinationStatus.NotFound
        ? reply
        : throw RegistryStore.Failure(reply.Write?.Status is WriteStatus.OutcomeUnknown ? null : reply.Write?.Status, reply.Read?.Status);
}
