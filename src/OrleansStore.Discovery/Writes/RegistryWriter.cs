using System.Collections.Immutable;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;
using OrleansStore.Service;
using OrleansStore.Service.Requests;

namespace OrleansStore.Discovery.Writes;

/// <summary>Changes one node at a time, by optimistic concurrency on the node's version record. Safe for concurrent use.</summary>
/// <remarks>The process has one write of a node in flight, which combines the edits that have waited for it.</remarks>
internal sealed class RegistryWriter(RegistryStore store, RegistryView view)
{
    private readonly Lock _lock = new();

    // Invariant: a node has a queue exactly while DrainAsync runs for it.
    private readonly Dictionary<string, List<PendingEdit>> _queues = [];
    private long _calls;

    /// <summary>Applies an edit. Returns false if the edit returned null.</summary>
    /// <param name="node">The folded name of the node.</param>
    /// <param name="edit">Computes the new state from the current one. It may be called several times.</param>
    /// <param name="renewed">The ids of the checks whose time to live starts again.</param>
    /// <param name="deadline">The time for all attempts.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<bool> EditAsync(
        string node, Func<NodeState, ValueTask<NodeState?>> edit, ImmutableArray<string> renewed, Deadline deadline, CancellationToken cancellationToken)
    {
        // Most calls are heartbeats, which write nothing and so need not wait for each other.
        var pending = new PendingEdit(edit, renewed, deadline, Interlocked.Increment(ref _calls));
        var before = await view.ReadNodeAsync(node, deadline, cancellationToken);
        if (await edit(before) is not { } after)
        {
            return false;
        }

        RequireSpace(before, after, addedItems: 0);
        if (NodeSteps.Between(node, before, after, await RenewAsync(pending, before, after, cancellationToken)).IsEmpty)
        {
            return true;
        }

        if (Enqueue(node, pending))
        {
            _ = DrainAsync(node, (before, pending.Number));
        }

        bool isUnwritten;
        try
        {
            await deadline.TryWaitAsync(pending.Result.Task, cancellationToken);
        }
        finally
        {
            isUnwritten = pending.Abandon();
        }

        return pending.Result.Task.IsCompleted
            ? await pending.Result.Task
            : throw (isUnwritten ? Contended() : RegistryStore.Failure(WriteStatus.OutcomeUnknown));
    }

    /// <summary>Makes a session end with some checks of a node. Returns false if the session has ended, or the condition is false.</summary>
    /// <param name="node">The folded name of the node.</param>
    /// <param name="checkIds">The checks.</param>
    /// <param name="session">The lease of the session.</param>
    /// <param name="condition">Decides on the state in which the session is tied. It may be called several times.</param>
    /// <param name="deadline">The time for all attempts.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<bool> TieAsync(
        string node, ImmutableArray<string> checkIds, LeaseId session, Func<NodeState, ValueTask<bool>> condition, Deadline deadline,
        CancellationToken cancellationToken)
    {
        do
        {
            var state = await view.ReadNodeAsync(node, deadline, cancellationToken);
            if (!await condition(state))
            {
                return false;
            }

            var ties = checkIds.Select(check => OrderedStep.Put(RegistryKeys.Session(node, check, session), default, lease: session));
            var failures = await CommitAsync([NodeSteps.RequireVersion(node, state), .. ties], deadline, cancellationToken);
            if (failures is [] || failures.Contains(StepOutcome.LeaseNotFound))
            {
                return failures is [];
            }
        }
        while (!deadline.HasPassed);

        throw Contended();
    }

    private static StoreException Contended() =>
        new(ErrorCode.Throttled, "The node has too many concurrent changes. Nothing was changed. Retry after a delay.", isTransient: true);

    // The results of existing checks are always recorded.
    private static bool Grows(NodeState before, NodeState after) => after.ItemCount > before.ItemCount
        || after.SizeOf(RecordKind.Node, "") > before.SizeOf(RecordKind.Node, "")
        || (after.Instances != before.Instances && after.Instances.Any(each => !ReferenceEquals(each.Value, before.Instances.GetValueOrDefault(each.Key))
            && after.SizeOf(RecordKind.Instance, each.Key) > before.SizeOf(RecordKind.Instance, each.Key)));

    private void RequireSpace(NodeState before, NodeState after, int addedItems)
    {
        if (after.ItemCount > before.ItemCount && view.State.ItemCount + addedItems >= RegistryLimits.MaxItems)
        {
            throw new StoreException(ErrorCode.QuotaExceeded, $"The registry is full: it has {RegistryLimits.MaxItems} nodes, instances and checks.");
        }

        if (view.State.MemoryBytes >= store.Memory.RegistryBytes && Grows(before, after))
        {
            throw new StoreException(
                ErrorCode.QuotaExceeded,
                $"The registry is full: it takes {store.Memory.RegistryBytes >> 20} MiB of memory. Deregister instances, or give the silos more memory.");
        }
    }

    /// <summary>Adds an edit to the queue of its node. Returns true if that creates the queue.</summary>
    private bool Enqueue(string node, PendingEdit edit)
    {
        lock (_lock)
        {
            var isNew = _queues.TryAdd(node, []);
            _queues[node].Add(edit);
            return isNew;
        }
    }

    /// <summary>Returns the waiting edits of a node. If there are none, it removes the queue.</summary>
    private List<PendingEdit> ListWaiting(string node)
    {
        lock (_lock)
        {
            var queue = _queues[node];
            queue.RemoveAll(static edit => edit.HasEnded);
            if (queue.Count == 0)
            {
                _queues.Remove(node);
            }

            return [.. queue];
        }
    }

    /// <summary>Writes the edits of a node until none waits. Every failure becomes the result of an edit.</summary>
    /// <param name="node">The folded name of the node.</param>
    /// <param name="read">A state of the node, and the last call that began before it was read. It may be outdated for later calls.</param>
    private async Task DrainAsync(string node, (NodeState State, long LastCall)? read)
    {
        for (; ListWaiting(node) is [_, ..] edits; read = null)
        {
            var failing = edits[..1];
            try
            {
                var lastCall = read?.LastCall ?? Interlocked.Read(ref _calls);
                var before = read?.State ?? await view.ReadNodeAsync(node, edits[0].Deadline, CancellationToken.None);
                if ((edits = ListWaiting(node)) is [])
                {
                    return;
                }

                var batch = await CombineAsync(node, before, edits.Where(edit => edit.Number <= lastCall));
                failing = batch.Edits;
                await (failing is [] ? Task.CompletedTask : WriteAsync(node, before, batch));
            }
            catch (StoreException refusal) when (failing.Count > 1 && refusal.Code != ErrorCode.OutcomeUnknown)
            {
                // A quota, for example, refuses a registration but not the deregistration beside it.
                failing.ForEach(static edit => edit.NeedsOwnWrite = true);
            }
            catch (Exception failure)
            {
                failing.ForEach(edit => edit.Result.TrySetException(failure));
            }

            edits.ForEach(static edit => edit.Release());
        }
    }

    /// <summary>Applies edits in order until one does not fit. Only an edit that has seen the stored state, and no other edit, can be refused.</summary>
    private async Task<EditBatch> CombineAsync(string node, NodeState before, IEnumerable<PendingEdit> edits)
    {
        var batch = new EditBatch(node, before);
        foreach (var edit in edits.Where(static edit => edit.TryTake()))
        {
            var isFirst = batch.Edits is [];
            try
            {
                if (await edit.Apply(batch.After) is { } next)
                {
                    RequireSpace(batch.After, next, batch.After.ItemCount - before.ItemCount);
                    if (!batch.TryAdd(edit, next))
                    {
                        break;
                    }
                }
                else if (isFirst)
                {
                    edit.Result.SetResult(false);
                }
            }
            catch (Exception failure)
            {
                // A later edit stays in the queue, and fails in the round in which it is the first.
                _ = isFirst && edit.Result.TrySetException(failure);
            }
        }

        return batch;
    }

    /// <summary>Writes a batch. After a conflict, its edits stay in the queue.</summary>
    private async Task WriteAsync(string node, NodeState before, EditBatch batch)
    {
        var leases = await Task.WhenAll(batch.Edits.Select(edit => RenewAsync(edit, before, batch.After, CancellationToken.None)));
        var steps = NodeSteps.Between(node, before, batch.After, leases.SelectMany(static each => each).ToDictionary());
        var deadline = batch.Edits.MaxBy(static edit => edit.Deadline.Remaining)!.Deadline;
        var failures = steps.IsEmpty ? [] : await CommitAsync(steps, deadline, CancellationToken.None);
        if (failures is [])
        {
            batch.Edits.ForEach(static edit => edit.Result.SetResult(true));
        }
        else if (failures.Contains(StepOutcome.LeaseNotFound))
        {
            batch.Edits.ForEach(static edit => edit.Leases.Clear());
        }
    }

    /// <summary>Keeps the leases of TTL checks alive, which writes nothing. Returns new leases for the checks that have none left.</summary>
    /// <remarks>A new lease that is not used owns no record, and expires.</remarks>
    private async Task<Dictionary<string, LeaseId>> RenewAsync(PendingEdit edit, NodeState before, NodeState after, CancellationToken cancellationToken)
    {
        var checks = edit.Renewed.Distinct().Select(after.Checks.GetValueOrDefault).Where(NodeSteps.NeedsHeartbeat).OfType<HealthCheck>().ToList();
        var leases = await Task.WhenAll(checks.Select(RenewCheckAsync));
        foreach (var (check, lease) in checks.Zip(leases))
        {
            edit.Leases[check.Id] = lease;
        }

        return checks.Zip(leases).Where(static each => each.Second.IsNew).ToDictionary(static each => each.First.Id, static each => each.Second.Id);

        async Task<PendingEdit.CheckLease> RenewCheckAsync(HealthCheck check)
        {
            var hasLease = before.Heartbeats.TryGetValue(check.Id, out var lease) && before.Checks.GetValueOrDefault(check.Id)?.TimeToLive == check.TimeToLive;
            if (edit.Leases.TryGetValue(check.Id, out var earlier) && earlier.TimeToLive == check.TimeToLive
                && (earlier.IsNew || (hasLease && earlier.Id == lease)))
            {
                return earlier;
            }

            var keyspace = await OpenAsync(edit.Deadline, cancellationToken);
            if (hasLease
                && Served(await keyspace.ExecuteAsync(new KeepLeaseRequest(lease), edit.Deadline.Context, cancellationToken)).Status == CoordinationStatus.Ok)
            {
                return new(lease, check.TimeToLive, IsNew: false);
            }

            var terms = new LocalLease(check.TimeToLive < StoreLimits.MinLeaseTimeToLive ? StoreLimits.MinLeaseTimeToLive : check.TimeToLive);
            var grant = await keyspace.ExecuteAsync(new GrantLocalLeaseRequest(terms), edit.Deadline.Context, cancellationToken);
            return new(Served(grant).Value, check.TimeToLive, IsNew: true);
        }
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
