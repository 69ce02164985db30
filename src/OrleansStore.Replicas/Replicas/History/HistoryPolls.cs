using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.History;

/// <summary>The history requests of one bucket, including those that wait for changes. Used only in the bucket's turns.</summary>
/// <remarks>Waiting requests do not count as pending requests, and neither wake the bucket nor keep it awake.</remarks>
internal sealed class HistoryPolls(BucketId bucket, Mailbox mailbox, HistoryPollTimer timer, SiloClock clock)
{
    // Invariant "everything is bounded".
    private const int MaxWaiting = 1024;

    // A reader that has just received a change is expected to poll again within this time.
    private static readonly TimeSpan NextPollWithin = TimeSpan.FromSeconds(1);

    private readonly List<HostInput.Request> _waiting = [];

    // The revision at which the replica was last unloaded; null if it was never loaded, or another process may have written since.
    private Revision? _unloadedAt;
    private MonotonicTime? _lastNotifiedAt;
    private MonotonicTime? _lastReadAt;
    private long _nextDeadlineTicks = long.MaxValue;

    /// <summary>Posts <see cref="HostInput.HistoryDue"/> if a waiting request has reached its deadline. May be called outside of a turn.</summary>
    public void CheckDeadline()
    {
        if (new MonotonicTime(Volatile.Read(ref _nextDeadlineTicks)) <= clock.Now)
        {
            mailbox.Post(new HostInput.HistoryDue());
        }
    }

    /// <summary>Whether an input only waits for future changes. It need not load the replica, because any change loads it.</summary>
    public bool CanWaitUnloaded(HostInput input) =>
        input is HostInput.Request { Content: HistoryRequest { Waits: true } request } && request.From > _unloadedAt;

    /// <summary>Answers a request, or keeps it until there is a change.</summary>
    /// <param name="input">The request as it was posted.</param>
    /// <param name="request">Its content.</param>
    /// <param name="replica">The replica; null if it is not loaded.</param>
    /// <param name="holdsClaim">Whether the activation holds its claim.</param>
    public void Submit(HostInput.Request input, HistoryRequest request, BucketReplica? replica, bool holdsClaim)
    {
        _lastReadAt = replica is null ? _lastReadAt : clock.Now;
        if (replica is null && CanWaitUnloaded(input))
        {
            Wait(input);
        }
        else if (replica is null || !holdsClaim || replica.State.IsHollow)
        {
            input.Reply(Refusals.Unavailable(request));
        }
        else if (request.Waits && request.From > replica.State.Revision)
        {
            Wait(input);
        }
        else
        {
            input.Reply(Read(replica, request));
        }
    }

    /// <summary>Tells the replica whether a reader waits or is expected to return. It then keeps the changes that do not fit into its history.</summary>
    public void BeforeFlush(BucketReplica replica)
    {
        replica.IsFollowed = _waiting.Count > 0 || (_lastNotifiedAt is { } notified && clock.Now - notified < NextPollWithin);
        if (_waiting.Count > 0 || (_lastReadAt is { } read && clock.Now - read < EvictedChanges.Lifetime))
        {
            replica.KeepEvictedChanges(clock.Wall);
        }
        else
        {
            replica.DiscardEvictedChanges();
        }
    }

    /// <summary>Answers the waiting requests whose revision has been applied.</summary>
    public void AnswerApplied(BucketReplica replica)
    {
        if (replica.State.IsHollow)
        {
            RefuseAll();
        }

        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            if (_waiting[i] is { Content: HistoryRequest request } poll && request.From <= replica.State.Revision)
            {
                _waiting.RemoveAt(i);
                _lastNotifiedAt = _lastReadAt = clock.Now;
                poll.Reply(Read(replica, request));
            }
        }
    }

    /// <summary>Answers the expired requests with the current revision of the bucket.</summary>
    /// <param name="replica">The replica; null if it is not loaded.</param>
    /// <param name="lastApplied">Its applied index when it was last in memory; null if it never was.</param>
    public void AnswerExpired(BucketReplica? replica, LogIndex? lastApplied)
    {
        var now = clock.Now;
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            if (_waiting[i] is { Content: HistoryRequest request } poll && request.Deadline <= now)
            {
                _waiting.RemoveAt(i);
                poll.Reply(
                    replica is null ? ReadUnloaded(request, lastApplied) : replica.State.IsHollow ? Refusals.Unavailable(request) : Read(replica, request));
            }
        }

        PublishNextDeadline();
    }

    /// <summary>Called when the replica is unloaded. Requests keep waiting, unless another process may get the bucket next.</summary>
    public void OnUnloaded(BucketReplica replica, bool mayMoveToOtherProcess)
    {
        _unloadedAt = mayMoveToOtherProcess || replica.State.IsHollow ? null : replica.State.Revision;
        if (_unloadedAt is null)
        {
            RefuseAll();
        }
    }

    public void RefuseAll()
    {
        foreach (var poll in _waiting)
        {
            poll.Reply(Refusals.Unavailable(poll.Content));
        }

        _waiting.Clear();
        PublishNextDeadline();
    }

    private static BucketReply Read(BucketReplica replica, HistoryRequest request) => new(0) { History = replica.ReadHistory(request) };

    /// <summary>Answers from the last known state of a replica that has stayed unloaded.</summary>
    private BucketReply ReadUnloaded(HistoryRequest request, LogIndex? lastApplied) => _unloadedAt is { } revision && lastApplied is { } applied
        ? new BucketReply(0) { History = new HistoryAnswer(HistoryAnswerStatus.Read, [], revision, revision.Next, applied) }
        : Refusals.Unavailable(request);

    private void Wait(HostInput.Request input)
    {
        if (_waiting.Count >= MaxWaiting)
        {
            input.Reply(Refusals.Unavailable(input.Content));
            return;
        }

        _waiting.Add(input);
        PublishNextDeadline();
        timer.Register(bucket, this);
    }

    private void PublishNextDeadline()
    {
        var next = long.MaxValue;
        foreach (var poll in _waiting)
        {
            next = Math.Min(next, poll.Content.Deadline.Ticks);
        }

        Volatile.Write(ref _nextDeadlineTicks, next);
    }
}
