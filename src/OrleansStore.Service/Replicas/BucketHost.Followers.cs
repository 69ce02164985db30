using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas;

/// <content>History requests that wait for changes. They do not count as pending requests, and neither wake the bucket nor keep it awake.</content>
internal sealed partial class BucketHost
{
    // Invariant "everything is bounded".
    private const int MaxFollowers = 1024;

    // A reader that has just received a change is expected to poll again within this time.
    private static readonly TimeSpan FollowerReturn = TimeSpan.FromSeconds(1);

    private readonly List<HostInput.Request> _followers = [];

    // The revision at which the replica was last unloaded; null if it was never loaded, or another process may have written since.
    private Revision? _leftAt;
    private MonotonicTime? _followedAt;
    private MonotonicTime? _historyReadAt;
    private long _followersDueAt = long.MaxValue;

    /// <summary>The earliest deadline of the waiting history requests.</summary>
    public MonotonicTime FollowersDueAt => new(Volatile.Read(ref _followersDueAt));

    /// <summary>Whether an input only waits for future changes. It need not load the replica, because any change loads it.</summary>
    private bool CanWaitAsleep(HostInput input) => input is HostInput.Request { Content: HistoryRequest { Waits: true } request } && request.From > _leftAt;

    private void Follow(HostInput.Request input, HistoryRequest request)
    {
        if (_replica is not { } replica)
        {
            if (CanWaitAsleep(input))
            {
                AddFollower(input);
            }
            else
            {
                input.Reply(Refusals.Unavailable(request));
            }

            return;
        }

        _historyReadAt = _silo.Now;

        // With several silos, keep the bucket loaded: the next silo to host it would not know the requests that wait here.
        _asleepSince = _silo.Gate.IsShared && _asleepSince is not null ? _silo.Now : _asleepSince;
        if (!HoldsClaim || replica.State.IsHollow)
        {
            input.Reply(Refusals.Unavailable(request));
        }
        else if (request.Waits && request.From > replica.State.Revision)
        {
            AddFollower(input);
        }
        else
        {
            input.Reply(new BucketReply(0) { History = replica.ReadHistory(request) });
        }
    }

    /// <summary>Keeps changes that do not fit into the history while a feed waits for them, or is expected to return.</summary>
    private void KeepChangesForFollowers(BucketReplica replica)
    {
        if (_followers.Count > 0 || (_historyReadAt is { } at && _silo.Now - at < EvictedChanges.Lifetime))
        {
            replica.KeepEvictedChanges(_silo.Wall);
        }
        else
        {
            replica.DiscardEvictedChanges();
        }
    }

    private void AddFollower(HostInput.Request input)
    {
        if (_followers.Count >= MaxFollowers)
        {
            input.Reply(Refusals.Unavailable(input.Content));
            return;
        }

        _followers.Add(input);
        SetFollowersDue();
        _silo.OnFollowed(this);
    }

    /// <summary>Answers the waiting requests whose revision has been applied.</summary>
    private void AnswerFollowers(BucketReplica replica)
    {
        if (replica.State.IsHollow)
        {
            DismissFollowers();
        }

        for (var i = _followers.Count - 1; i >= 0; i--)
        {
            if (_followers[i].Content is HistoryRequest request && request.From <= replica.State.Revision)
            {
                var follower = _followers[i];
                _followers.RemoveAt(i);
                _followedAt = _historyReadAt = _silo.Now;
                follower.Reply(new BucketReply(0) { History = replica.ReadHistory(request) });
            }
        }
    }

    /// <summary>Answers the expired requests with the current revision of the bucket.</summary>
    private void ExpireFollowers()
    {
        var now = _silo.Now;
        for (var i = _followers.Count - 1; i >= 0; i--)
        {
            if (_followers[i].Content is HistoryRequest request && request.Deadline <= now)
            {
                var follower = _followers[i];
                _followers.RemoveAt(i);
                follower.Reply(
                    _replica is { State.IsHollow: true } ? Refusals.Unavailable(request)
                        : _replica is { } replica ? new BucketReply(0) { History = replica.ReadHistory(request) }
                        : AnswerAsleep(request));
            }
        }

        SetFollowersDue();
    }

    /// <summary>Answers from the last known state of a replica that has stayed unloaded.</summary>
    private BucketReply AnswerAsleep(HistoryRequest request) => _leftAt is { } revision && LastStatus is { } status
        ? new BucketReply(0) { History = new HistoryAnswer(HistoryAnswerStatus.Read, [], revision, revision.Next, status.Applied) }
        : Refusals.Unavailable(request);

    /// <summary>Called when the replica is unloaded. Requests keep waiting, unless another process may get the bucket next.</summary>
    private void LeaveFollowers(BucketReplica replica)
    {
        _leftAt = _silo.Gate.IsShared || replica.State.IsHollow ? null : replica.State.Revision;
        if (_leftAt is null)
        {
            DismissFollowers();
        }
    }

    private void DismissFollowers()
    {
        foreach (var follower in _followers)
        {
            follower.Reply(Refusals.Unavailable(follower.Content));
        }

        _followers.Clear();
        SetFollowersDue();
    }

    private void SetFollowersDue()
    {
        var due = long.MaxValue;
        foreach (var follower in _followers)
        {
            due = Math.Min(due, follower.Content.Deadline.Ticks);
        }

        Volatile.Write(ref _followersDueAt, due);
    }
}
