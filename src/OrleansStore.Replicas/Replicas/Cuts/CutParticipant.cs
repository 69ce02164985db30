using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Cuts;

/// <summary>The part that one bucket plays in the cuts of running backups. Used only in the bucket's turns.</summary>
internal sealed class CutParticipant(BucketId bucket, CutTable cuts)
{
    // The marks for which the replica retains states.
    private CutMark[]? _marks;

    /// <summary>Whether only a backup has used the replica since it was loaded.</summary>
    public bool IsLoadedForBackup { get; private set; }

    /// <summary>Notes the input that causes the replica to be loaded.</summary>
    public void OnLoading(HostInput input) => IsLoadedForBackup = IsBackupRequest(input);

    public void OnInput(HostInput input) => IsLoadedForBackup &= !input.Wakes || IsBackupRequest(input);

    public void OnHeartbeat() => IsLoadedForBackup = false;

    public void OnUnloaded()
    {
        Array.ForEach(cuts.Marks, mark => mark.DropIfReloadable(bucket));
        _marks = null;
    }

    /// <summary>Has the replica retain its state for each backup that has set a mark since the last input.</summary>
    public void FollowMarks(BucketReplica? replica)
    {
        if (cuts.Marks is var marks && !ReferenceEquals(marks, _marks) && replica is not null)
        {
            _marks = marks;
            replica.Retain(CutMark.Retain(marks, bucket, replica.Status.LastIndex));
        }
    }

    /// <summary>Defers an input that could add a log entry while a backup holds the writes. It is posted again when the hold ends.</summary>
    public bool TryDefer(HostInput input, Mailbox mailbox, BucketReplica? replica) =>
        cuts.IsHolding && MayAppend(input, replica) && cuts.TryDefer(mailbox, input);

    /// <summary>Whether an input is a backup's request that can be answered without loading the replica.</summary>
    public bool CanAnswerUnloaded(HostInput input) =>
        input is HostInput.Request { Content: CutRequest { IsForRescue: false, Query: not CutQuery.Changes } cut }
        && cuts.MarkOf(cut.Cut)?.Lacks(bucket) != true;

    /// <summary>Answers a backup's request from the retained state. A committed state stays valid, so this needs no claim.</summary>
    public CutAnswer Answer(CutRequest request, BucketReplica? replica)
    {
        replica?.ApplyCommitted();
        return cuts.MarkOf(request.Cut)?.Answer(bucket, request, replica) ?? CutAnswer.Lost;
    }

    private static bool IsBackupRequest(HostInput input) => input is HostInput.Request { Content: CutRequest { IsForRescue: false } };

    /// <summary>Whether an input can add a log entry. A read can, if it must wait for an election.</summary>
    private static bool MayAppend(HostInput input, BucketReplica? replica) => input is HostInput.Due || (input as HostInput.Request)?.Content switch
    {
        WriteRequest or PartRequest or OutcomeRequest => true,
        ReadRequest { Consistency: ReadConsistency.Linearizable } or PageRequest { Scan.Consistency: ReadConsistency.Linearizable } or QueryRequest =>
            replica?.Status is not ({ Role: RaftRole.Leader } or { Role: RaftRole.Follower, Hibernation: HibernationPhase.Awake }),
        _ => false,
    };
}
