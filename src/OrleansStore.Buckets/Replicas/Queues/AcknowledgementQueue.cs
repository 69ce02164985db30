using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>Sends the responses to committed writes. If the keyspace's policy requires it, they first wait until all voters have the write.</summary>
internal sealed class AcknowledgementQueue(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, ReplyMemory memory, Responder responder)
{
    // A voter that takes longer is no longer waited for until it has caught up with that write.
    private static readonly TimeSpan VoterTimeout = TimeSpan.FromSeconds(1);

    // In log order.
    private readonly Queue<(LogIndex Index, MonotonicTime Until, BucketReply Reply)> _waiting = new();

    // The applied index at the last timeout. Voters that are behind it are not waited for.
    private LogIndex _timedOutAt;

    /// <inheritdoc cref="BucketReplica.AwaitsAllVoters"/>
    public bool AwaitsAllVoters { get; set; }

    public int Count => _waiting.Count;

    /// <summary>Answers a request whose entry is applied.</summary>
    public void Acknowledge(BucketRequest request, in BucketReply reply)
    {
        var reserved = memory.Reserve(reply);
        if (AwaitsAllVoters)
        {
            var until = clock.Now + VoterTimeout;
            _waiting.Enqueue((applied.Index, until < request.Deadline ? until : request.Deadline, reserved));
        }
        else
        {
            responder.Reply(reserved);
        }
    }

    /// <summary>Sends the responses whose voters have caught up or timed out.</summary>
    public void SendDue()
    {
        while (_waiting.TryPeek(out var first))
        {
            if (IsAnyVoterAwaited(first.Index))
            {
                if (clock.Now < first.Until)
                {
                    return;
                }

                _timedOutAt = applied.Index;
            }

            var reply = _waiting.Dequeue().Reply;
            var copies = core.CountDurableCopies(first.Index);
            responder.Reply(reply switch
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
        foreach (var voter in core.Config.Voters)
        {
            if (core.MatchIndexOf(voter) is { } match && match < index && match >= _timedOutAt && !conditions.Unreachable.Contains(voter))
            {
                return true;
            }
        }

        return false;
    }
}
