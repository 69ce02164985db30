using System.Diagnostics.CodeAnalysis;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>The writes and votes that a nearby router has sent to the leader. A follower answers them when it applies their entries.</summary>
/// <remarks>
/// The entry may be that of an earlier attempt, so only a result that binds all attempts is returned. Any other is left to the leader.
/// <para>Acknowledgements between followers would give five voters 1.5 round trips, but need messages between all pairs.</para>
/// </remarks>
internal sealed class ForwardedWrites(ReplicaClock clock, Responder responder, TimeSpan maxClockDifference)
{
    private readonly Dictionary<CommandId, (ulong Token, BucketRequest Request, WallTime Since)> _waiting = [];

    public int Count => _waiting.Count;

    /// <summary>Adds a request. One with tickets replaces the attempt before it, which the leader has answered with the claims that it needs.</summary>
    /// <returns>False if the request has no id by which to find its entry, or is waiting already.</returns>
    public bool TryAdd(ulong token, BucketRequest request)
    {
        var command = request is WriteRequest write ? new TransactionCommand(WallTime.Zero, write.Identity, write.Transaction) : ((PartRequest)request).Command;
        if (IdOf(command) is not { } id)
        {
            return false;
        }

        if (request is WriteRequest { Transaction.Tickets: not null } && _waiting.Remove(id, out var earlier))
        {
            responder.Refuse(earlier.Token, earlier.Request, Refusal.Unavailable);
        }

        return _waiting.TryAdd(id, (token, request, clock.Wall));
    }

    /// <summary>Removes the request of the entry that was just applied, if the result is its answer.</summary>
    public bool TryTake(in Entry entry, in ApplyResult result, out ulong token, [NotNullWhen(true)] out BucketRequest? request)
    {
        (token, request) = (0, null);
        if (_waiting.Count == 0 || !IsFinal(result))
        {
            return false;
        }

        // A follower that catches up may meet an entry whose idempotency key has since been forgotten and used again.
        var command = CommandCodec.Decode(entry.Data);
        if (IdOf(command) is not { } id || !_waiting.TryGetValue(id, out var waiting) || waiting.Since - command.Stamp > maxClockDifference)
        {
            return false;
        }

        // The failed guard may be that of another plan of the request.
        if (command is TransactionCommand { Transaction: var decided } && decided.ToRemembered(result.Write!) is null)
        {
            return false;
        }

        (token, request) = (waiting.Token, waiting.Request);
        return _waiting.Remove(id);
    }

    public void Expire()
    {
        foreach (var (id, (token, request, _)) in _waiting)
        {
            if (clock.Now >= request.Deadline && _waiting.Remove(id))
            {
                responder.Refuse(token, request, Refusal.Unavailable);
            }
        }
    }

    private static bool IsFinal(in ApplyResult result) => !result.IsBlocked && result
        is { Write.Status: WriteStatus.Applied or WriteStatus.NotFound or WriteStatus.PreconditionFailed or WriteStatus.LockHeld or WriteStatus.LockLost }
        or { Vote: { Status: VoteStatus.Yes } or { Status: VoteStatus.Committed, Result.Status: WriteStatus.Applied } };

    private static CommandId? IdOf(BucketCommand command) => command switch
    {
        TransactionCommand { Identity.Id.Form: not RequestIdForm.None } write => new(command.Kind, write.Identity.Id, write.Content, default),
        TransactionCommand step when IndexStep.IsClaim(step.Transaction) => new(command.Kind, default, step.Content, default),
        PrepareCommand prepare => new(command.Kind, default, default, prepare.Part.Id),
        ResolveCommand { Verdict: PartVerdict.Commit } decision => new(command.Kind, default, default, decision.Id),
        _ => null,
    };

    private readonly record struct CommandId(CommandKind Kind, RequestId Request, Fingerprint Content, PartId Part);
}
