using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>The requests that wait for keys that a prepared cross-bucket transaction has locked, or for the removal of expired records.</summary>
/// <remarks>
/// A waiting request holds no locks in this bucket. It queues behind earlier ones for the same keys, so there is no starvation. Only a
/// prepare request passes others, if its transaction is older, so that all buckets grant their keys in the same order.
/// </remarks>
internal sealed class BlockedRequests(RaftCore core, AppliedState applied, ReplicaClock clock, ProposalQueue proposals, Responder responder)
{
    // In the order of their next retry.
    private readonly List<(ulong Token, BucketRequest Request)> _requests = [];

    // The keys that the blocked writes and prepare requests need.
    private readonly KeyLocks _wantedKeys = new();

    // Prepare requests that are proposed but not yet answered, by token, and their keys. The state takes their locks only when they are applied.
    private readonly Dictionary<ulong, (TransactionPart Part, KeyLocks Keys)> _preparing = [];
    private readonly KeyLocks _preparingKeys = new();

    // The keys move here if the decision arrives first. A follower can report the vote before the leader has applied it.
    private readonly KeyLocks _decidedKeys = new();
    private bool _mayProceed;

    // Whether the wait of a request may end by the passing of time alone.
    private bool _hasTimedWaiter;

    // Whether the wait of a request may end with any applied entry.
    private bool _awaitsEntries;

    public int Count => _requests.Count;

    /// <summary>Whether requests are waiting, and one of their obstacles may be gone.</summary>
    public bool IsRetryDue => _mayProceed && _requests.Count > 0;

    /// <summary>Whether a key of a transaction is locked, or an earlier request is waiting for it.</summary>
    public bool IsAnyKeyTaken(Transaction transaction) =>
        applied.State.IsBlocked(transaction) || _preparingKeys.Blocks(transaction) || _decidedKeys.Blocks(transaction) || _wantedKeys.Blocks(transaction);

    /// <summary>Whether a waiting request needs a key of a transaction.</summary>
    public bool IsAnyKeyWanted(Transaction transaction) => _wantedKeys.Blocks(transaction);

    /// <summary>Whether the keys of a transaction are free, or will be once the commits and aborts that are already proposed have been applied.</summary>
    public bool AreKeysFreeAfterProposals(Transaction transaction) => !_preparingKeys.Blocks(transaction) && !_wantedKeys.Blocks(transaction)
        && (!applied.State.IsBlocked(transaction) || (applied.State.FindChanges(transaction) is [_, ..] holders && holders.All(proposals.HasDecisionOn)));

    /// <summary>Whether the prepare request of a transaction is waiting here.</summary>
    public bool HasPrepareOf(PartId id) => _requests.Exists(each => each.Request is PartRequest { Command: PrepareCommand prepare } && prepare.Part.Id == id);

    /// <summary>Lets a request wait, or redirects it if this replica does not lead.</summary>
    public void Add(ulong token, BucketRequest request) => Insert(_requests.Count, token, request);

    /// <summary>Lets a prepare request wait ahead of the younger ones. It is retried at every tick.</summary>
    public void AddByAge(ulong token, PartRequest request, PartId id)
    {
        var younger = _requests.FindIndex(each => each.Request is PartRequest { Command: PrepareCommand other } && other.Part.Id.Attempt > id.Attempt);
        Insert(younger < 0 ? _requests.Count : younger, token, request);
        _hasTimedWaiter = true;
    }

    /// <summary>Lets a request wait without keeping later requests from its keys. It is retried at every tick.</summary>
    public void AddAside(ulong token, BucketRequest request)
    {
        _requests.Add((token, request));
        _hasTimedWaiter = true;
    }

    /// <summary>As <see cref="AddAside"/>, but the request is also retried after each applied entry, and redirected if this replica does not lead.</summary>
    public void AddUntilApplied(ulong token, BucketRequest request)
    {
        if (core.Role != RaftRole.Leader)
        {
            responder.Refuse(token, request, Refusal.NotLeader);
            return;
        }

        AddAside(token, request);
        _awaitsEntries = true;
    }

    public void OnEntriesApplied() => _mayProceed |= _awaitsEntries;

    /// <summary>Has the next flush retry the waiting requests, for example because locks were released.</summary>
    public void RequestRetry() => _mayProceed = true;

    /// <summary>Removes all requests, so that the caller can retry them in order.</summary>
    public (ulong Token, BucketRequest Request)[] TakeForRetry()
    {
        _mayProceed = false;
        return TakeAll();
    }

    /// <summary>Reserves the keys of a prepare request until it is answered.</summary>
    public void ReserveKeys(ulong token, TransactionPart part)
    {
        _preparing[token] = (part, _preparingKeys);
        _preparingKeys.Add(part.Transaction);
    }

    /// <summary>Lets later prepare requests pass the reservation of a part, because its commit or abort precedes them in the log.</summary>
    public void OnDecided(PartId id)
    {
        foreach (var (token, (part, keys)) in _preparing)
        {
            if (part.Id == id)
            {
                keys.Remove(part.Transaction);
                _decidedKeys.Add(part.Transaction);
                _preparing[token] = (part, _decidedKeys);
                return;
            }
        }
    }

    /// <summary>Releases the reserved keys of the prepare requests that have been answered.</summary>
    public void ReleaseAnswered(List<BucketReply> replies)
    {
        if (_preparing.Count == 0)
        {
            return;
        }

        foreach (var reply in replies)
        {
            if (reply.Vote is not null && _preparing.Remove(reply.Token, out var reserved))
            {
                reserved.Keys.Remove(reserved.Part.Transaction);
                RequestRetry();
            }
        }
    }

    /// <summary>Redirects all requests, because this replica no longer leads.</summary>
    public void RefuseAll()
    {
        foreach (var (token, request) in TakeAll())
        {
            responder.Refuse(token, request, Refusal.NotLeader);
        }
    }

    public void Expire()
    {
        var hasExpired = false;
        foreach (var (token, request) in _requests)
        {
            if (clock.Now >= request.Deadline)
            {
                hasExpired = true;
                responder.Refuse(token, request, Refusal.Throttled);
            }
        }

        if (hasExpired)
        {
            _requests.RemoveAll(each => clock.Now >= each.Request.Deadline);

            // The retry adds the keys of the other requests again. Until then, they keep new requests in line.
            if (_requests.Count == 0)
            {
                _wantedKeys.Clear();
            }
        }

        _mayProceed |= hasExpired || _hasTimedWaiter;
    }

    private void Insert(int position, ulong token, BucketRequest request)
    {
        if (core.Role != RaftRole.Leader)
        {
            responder.Refuse(token, request, Refusal.NotLeader);
            return;
        }

        // A deferred commit may hold the keys.
        proposals.ReleaseDeferred();
        _requests.Insert(position, (token, request));
        if (request is WriteRequest write)
        {
            _wantedKeys.Add(write.Transaction);
        }
        else if (request is PartRequest { Command: PrepareCommand prepare })
        {
            _wantedKeys.Add(prepare.Part.Transaction);
        }
    }

    private (ulong Token, BucketRequest Request)[] TakeAll()
    {
        var all = _requests.ToArray();
        _requests.Clear();
        _wantedKeys.Clear();
        (_hasTimedWaiter, _awaitsEntries) = (false, false);
        return all;
    }
}
