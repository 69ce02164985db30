using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>The commands of the current turn, which share one append, and the proposals that wait to be applied.</summary>
/// <remarks>A command belongs to a client's request, or is the replica's own. An own command that is refused or lost is due again at a later tick.</remarks>
internal sealed class ProposalQueue(RaftCore core, AppliedState applied, ReplicaClock clock, Responder responder)
{
    private static readonly PendingProposal Own = new(0, null, Term.None);

    private readonly List<(PendingProposal Proposal, ReadOnlyMemory<byte> Command)> _unproposed = [];
    private readonly Dictionary<LogIndex, PendingProposal> _proposed = [];

    // How many of the unproposed commands wait for a later append.
    private int _deferredCount;

    /// <summary>The number of commands that the next append will have.</summary>
    public int UnproposedCount => _unproposed.Count;

    /// <summary>Whether the next flush must propose the commands, or refuse them because this replica no longer leads.</summary>
    public bool IsAppendDue => _unproposed.Count > (core.Role == RaftRole.Leader ? _deferredCount : 0);

    /// <summary>The number of commands that are not applied yet, proposed or not.</summary>
    public int Count => _unproposed.Count + _proposed.Count;

    /// <summary>Set while a command that processes expiries is pending. It is cleared when any own command is applied, refused or given up.</summary>
    public bool IsExpiryPending { get; set; }

    public void Add(ulong token, BucketRequest request, BucketCommand command) =>
        _unproposed.Add((new PendingProposal(token, request, Term.None), CommandCodec.Encode(command)));

    /// <summary>Adds a command that causes no append of its own. It keeps its place, and waits for another command or <see cref="ReleaseDeferred"/>.</summary>
    public void AddDeferred(ulong token, BucketRequest request, BucketCommand command)
    {
        Add(token, request, command);
        _deferredCount++;
    }

    /// <summary>Has the next flush propose the deferred commands.</summary>
    public void ReleaseDeferred() => _deferredCount = 0;

    /// <summary>Whether a command that is not applied yet commits or aborts a prepared part.</summary>
    public bool HasDecisionOn(PartId id)
    {
        return _unproposed.Exists(each => Decides(each.Proposal)) || _proposed.Values.Any(Decides);

        bool Decides(PendingProposal proposal) =>
            proposal.Request is PartRequest { Command: ResolveCommand { Verdict: PartVerdict.Commit or PartVerdict.Abort } decision } && decision.Id == id;
    }

    public void AddOwn(BucketCommand command) => _unproposed.Add((Own, CommandCodec.Encode(command)));

    /// <summary>Adds a transaction of the replica itself, which has no request id.</summary>
    public void AddOwn(Transaction transaction) => AddOwn(new TransactionCommand(clock.ReadBucketTime(), default, transaction));

    /// <summary>Inserts an own command before all commands of this turn.</summary>
    public void InsertOwnFirst(BucketCommand command) => _unproposed.Insert(0, (Own, CommandCodec.Encode(command)));

    /// <summary>Lists the requests that are in the log and not answered yet, by their tokens.</summary>
    public IEnumerable<(LogIndex Index, ulong Token)> ListProposed() =>
        _proposed.Where(static entry => entry.Value.Request is not null).Select(static entry => (entry.Key, entry.Value.Token));

    /// <summary>Proposes the commands of this turn, or refuses their requests. There must be at least one command.</summary>
    public ProposedBatch ProposeAll()
    {
        var result = core.Role == RaftRole.Leader ? Append() : new ProposeResult(ProposeStatus.NotLeader);
        var droppedOwn = false;
        for (var i = 0; i < _unproposed.Count; i++)
        {
            var proposal = _unproposed[i].Proposal;
            if (result.Status == ProposeStatus.Appended)
            {
                Register(result.FirstEntry.Index + (ulong)i, proposal with { Term = result.FirstEntry.Term });
            }
            else if (proposal.Request is { } request)
            {
                var isTemporary = result.Status is ProposeStatus.Throttled or ProposeStatus.TransferInProgress;
                responder.Refuse(proposal.Token, request, isTemporary ? Refusal.Throttled : Refusal.NotLeader);
            }
            else
            {
                (droppedOwn, IsExpiryPending) = (true, false);
            }
        }

        _unproposed.Clear();
        _deferredCount = 0;
        return new ProposedBatch(result, droppedOwn);
    }

    /// <summary>Removes the proposal at the index of an applied entry.</summary>
    /// <returns>True if the entry is the command of a request, which the caller must answer.</returns>
    public bool TryTakeApplied(in Entry entry, out ulong token, [NotNullWhen(true)] out BucketRequest? request)
    {
        var isProposal = _proposed.Remove(entry.Index, out var proposal);
        (token, request) = (proposal.Token, proposal.Request);
        if (request is null)
        {
            IsExpiryPending &= !isProposal;
            return false;
        }

        if (proposal.Term != entry.Term)
        {
            // Another leader's entry was committed at this index, so the proposal can never commit.
            responder.Refuse(token, request, Refusal.NotLeader);
            return false;
        }

        return true;
    }

    /// <summary>Gives up on the proposals that have timed out. They may still take effect.</summary>
    public void Expire()
    {
        foreach (var (index, proposal) in _proposed)
        {
            if (proposal.Request is { } request ? clock.Now >= request.Deadline : IsFromEarlierTerm(proposal))
            {
                _proposed.Remove(index);
                GiveUp(proposal);
            }
        }
    }

    /// <summary>Answers the proposals whose indexes an installed snapshot covers. Only their request ids can show whether they were applied.</summary>
    public void AnswerOvertaken()
    {
        foreach (var (index, proposal) in _proposed)
        {
            if (index > applied.Index)
            {
                continue;
            }

            _proposed.Remove(index);
            if (proposal.Request is WriteRequest { Identity.Id.Form: not RequestIdForm.None } write
                && applied.State.FindAnswer(new TransactionCommand(clock.Wall, write.Identity, write.Transaction))
                    is { Status: not WriteStatus.RequestExpired } known)
            {
                responder.Reply(new BucketReply(proposal.Token, Write: known));
            }
            else
            {
                GiveUp(proposal);
            }
        }
    }

    private ProposeResult Append()
    {
        // A leader copies the entries into its log, so the array is free again afterwards.
        var entries = ArrayPool<Entry>.Shared.Rent(_unproposed.Count);
        for (var i = 0; i < _unproposed.Count; i++)
        {
            entries[i] = new Entry(Term.None, LogIndex.None, EntryType.Normal, _unproposed[i].Command);
        }

        var result = core.ProposeEntries(clock.Now, entries.AsMemory(0, _unproposed.Count));
        ArrayPool<Entry>.Shared.Return(entries, clearArray: true);
        return result;
    }

    private void Register(LogIndex index, PendingProposal proposal)
    {
        // Another leader overwrote the pending entry at this index, and this replica leads again. Its outcome is unknown, because a replica that still holds
        // the old entry may become leader and commit it.
        if (_proposed.Remove(index, out var overwritten))
        {
            GiveUp(overwritten);
        }

        _proposed.Add(index, proposal);
        if (proposal.Request is { Nearby: { Value: > 0 } nearby })
        {
            core.Offers.OfferWhenDurable(nearby, index);
        }
    }

    // An entry that was lost with its term may never be replaced, so do not wait for its index to be applied.
    private bool IsFromEarlierTerm(in PendingProposal proposal) => core.Role != RaftRole.Leader || proposal.Term != core.Term;

    /// <summary>Stops waiting for a proposal that may still take effect.</summary>
    private void GiveUp(in PendingProposal proposal)
    {
        if (proposal.Request is { } request)
        {
            responder.ReplyUnknown(proposal.Token, request);
        }
        else
        {
            IsExpiryPending = false;
        }
    }
}
