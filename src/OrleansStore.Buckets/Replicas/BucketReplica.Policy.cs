using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas;

/// <content>Applies the keyspace's policy: replicates it through the log, and delays responses that must wait for all voters.</content>
public sealed partial class BucketReplica
{
    // A voter that takes longer is no longer waited for until it has caught up with that write.
    private static readonly TimeSpan VoterTimeout = TimeSpan.FromSeconds(1);

    // Responses to committed writes that are waiting for the other voters, in log order.
    private readonly Queue<(LogIndex Index, MonotonicTime Until, BucketReply Reply)> _unconfirmed = new();
    private LogIndex _gaveUpAt;
    private (Term Term, Epoch Epoch) _proposedPolicy;

    /// <summary>The policy in the current topology. A leader appends it to the log before its next command.</summary>
    public BucketPolicy Policy { get; set; }

    /// <summary>Whether the response to a write waits until the write is durable on every voter that is reachable and not lagging.</summary>
    public bool AwaitsAllVoters { get; set; }

    // Whether the leader still has to put the keyspace's policy into the log. It skips an empty policy if the bucket cannot have another one.
    private bool IsPolicyMissing => Policy.Epoch > _state.Policy.Epoch && _proposedPolicy != (_core.Term, Policy.Epoch)
        && !(Policy.IsEmpty && _state.Policy.IsEmpty && _proposedPolicy == default && _appliedTerm == _core.Term);

    private void ProposePolicyIfDue()
    {
        if (_unproposed.Count > 0 && IsPolicyMissing && LevelOfProposals >= FeatureLevels.Coordination)
        {
            _proposedPolicy = (_core.Term, Policy.Epoch);
            _unproposed.Insert(0, (new PendingProposal(0, null, Term.None), CommandCodec.Encode(Policy.ToCommand(ReadBucketTime()))));
        }
    }

    /// <summary>Whether a quota refuses a request. Locks and leases stay usable, so that their holders can clean up.</summary>
    private bool ExceedsQuota(BucketRequest request, Transaction transaction) =>
        (request.IsOverQuota && transaction.AllOperations.Any(operation => operation.Key.Namespace != NamespaceId.System && MakesLarger(operation)))
        || (request.IsOverFileQuota && transaction.AllOperations.Any(operation => FileGrowth.AddsBytes(_state.Records, operation)));

    /// <summary>Answers a request whose entry is applied.</summary>
    private void Acknowledge(BucketRequest request, BucketReply reply)
    {
        if (AwaitsAllVoters)
        {
            var until = _time.Now + VoterTimeout;
            _unconfirmed.Enqueue((_applied, until < request.Deadline ? until : request.Deadline, reply));
        }
        else
        {
            Effects.Replies.Add(reply);
        }
    }

    private void AnswerConfirmedWrites()
    {
        while (_unconfirmed.TryPeek(out var first))
        {
            if (IsAnyVoterAwaited(first.Index))
            {
                if (_time.Now < first.Until)
                {
                    return;
                }

                _gaveUpAt = _applied;
            }

            var reply = _unconfirmed.Dequeue().Reply;
            var copies = _core.CountDurableCopies(first.Index);
            Effects.Replies.Add(reply switch
            {
                { Write: { } write } when copies > write.DurableCopies => reply with { Write = write with { DurableCopies = copies } },
                { Vote: { } vote } when copies > vote.Result.DurableCopies =>
                    reply with { Vote = new Vote(vote.Status, vote.Result with { DurableCopies = copies }, vote.Time) },
                _ => reply,
            });
        }
    }

    private bool IsAnyVoterAwaited(LogIndex index)
    {
        foreach (var voter in _core.Config.Voters)
        {
            if (_core.MatchIndexOf(voter) is { } match && match < index && match >= _gaveUpAt && !Unreachable.Contains(voter))
            {
                return true;
            }
        }

        return false;
    }
}
