using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Reads;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>The reads that wait for a ReadIndex round or for an index to be applied. All reads of a turn share one round (Raft thesis, section 6.4).</summary>
internal sealed class ReadQueue(RaftCore core, ReplicaClock clock, Responder responder)
{
    private static readonly TimeSpan LagPause = TimeSpan.FromSeconds(2);

    // The reads of this turn. The next flush starts their round.
    private readonly List<(ulong Token, BucketRequest Request)> _new = [];

    // The reads whose round is under way, by round.
    private readonly Dictionary<ulong, List<(ulong Token, BucketRequest Request)>> _byRound = [];

    // The reads that may be answered once their index is applied.
    private readonly List<(LogIndex Index, ulong Token, BucketRequest Request)> _confirmed = [];

    // The progress of a pass of TryTakeAnswerable over _confirmed: the next read to examine, and how many of the earlier ones stay.
    private (int Next, int Kept) _pass;
    private ulong _lastRound;
    private int _countInRounds;
    private Term _termOfRounds;
    private MonotonicTime? _nearbyReadExpiredAt;

    // The highest index of a session read for which this replica has requested the leader's commit index.
    private LogIndex _requestedUpTo;

    public int Count => _new.Count + _countInRounds + _confirmed.Count;

    /// <summary>Whether the next flush must start a round.</summary>
    public bool HasNewReads => _new.Count > 0;

    /// <summary>Whether a read has just timed out on this follower, so that the next ones should go to the leader at once.</summary>
    public bool IsLagging => clock.Now - _nearbyReadExpiredAt < LagPause;

    /// <summary>Adds a linearizable read that needs no round, and waits until an index is applied.</summary>
    public void AddConfirmed(LogIndex index, ulong token, BucketRequest request) => _confirmed.Add((index, token, request));

    /// <summary>Adds a linearizable read to the next round.</summary>
    public void Add(ulong token, BucketRequest request) => _new.Add((token, request));

    /// <summary>Adds a read that waits until the index that its client has seen is applied.</summary>
    public void AddSessionRead(ulong token, BucketRequest request)
    {
        _confirmed.Add((request.After, token, request));
        if (request.After > _requestedUpTo)
        {
            // The leader normally sends its commit index only with other messages, so request it. If the request is lost, the next append or heartbeat carries
            // it.
            _requestedUpTo = request.After;
            core.ReadIndex(clock.Now, ++_lastRound);
        }
    }

    /// <summary>Starts the round for the reads of this turn.</summary>
    public void StartRound()
    {
        if (_byRound.Count > 0 && _termOfRounds != core.Term)
        {
            // The core has discarded the rounds of an earlier term, even if this replica is the leader again.
            RefuseUnconfirmed();
        }

        if (_new.Count == 0)
        {
            return;
        }

        var reads = _new.ToList();
        _new.Clear();
        if (RequestIndex(reads) is not { } round)
        {
            foreach (var (token, request) in reads)
            {
                responder.Refuse(token, request, Refusal.NotLeader);
            }

            return;
        }

        _byRound.Add(round, reads);
        _countInRounds += reads.Count;
        _termOfRounds = core.Term;
    }

    public void Confirm(ReadState round)
    {
        if (_byRound.Remove(round.RequestId, out var reads))
        {
            _countInRounds -= reads.Count;
            foreach (var (token, request) in reads)
            {
                _confirmed.Add((round.Index, token, request));
            }
        }
    }

    /// <summary>Takes the next confirmed read whose index is applied. Call it until it returns false; reads may be added in between.</summary>
    public bool TryTakeAnswerable(LogIndex applied, out (ulong Token, BucketRequest Request) read)
    {
        while (_pass.Next < _confirmed.Count)
        {
            var next = _confirmed[_pass.Next++];
            if (next.Index <= applied)
            {
                read = (next.Token, next.Request);
                return true;
            }

            _confirmed[_pass.Kept++] = next;
        }

        _confirmed.RemoveRange(_pass.Kept, _confirmed.Count - _pass.Kept);
        (_pass, read) = (default, default);
        return false;
    }

    /// <summary>Rejects the reads whose round can no longer complete. Confirmed reads stay, because their index is valid under any leader.</summary>
    public void RefuseUnconfirmed()
    {
        foreach (var (token, request) in _byRound.Values.SelectMany(static reads => reads).Concat(_new))
        {
            responder.Refuse(token, request, Refusal.NotLeader);
        }

        _byRound.Clear();
        _new.Clear();
        _countInRounds = 0;
    }

    public void Expire()
    {
        if (Count == 0)
        {
            return;
        }

        foreach (var (round, reads) in _byRound)
        {
            _countInRounds -= reads.RemoveAll(RefuseIfExpired);
            if (reads.Count == 0)
            {
                _byRound.Remove(round);
            }
        }

        _confirmed.RemoveAll(read => RefuseIfExpired((read.Token, read.Request)));
    }

    // A replica that has stopped leading during this turn may have accepted reads that only a leader can answer.
    private ulong? RequestIndex(List<(ulong Token, BucketRequest Request)> reads) =>
        core.Role == RaftRole.Leader ? (core.ReadIndex(clock.Now, ++_lastRound) ? _lastRound : null)
        : reads.TrueForAll(static read => read.Request.Nearby != DatacenterId.None) ? core.ReadIndexAsFollower(clock.Now, ++_lastRound)
        : null;

    private bool RefuseIfExpired((ulong Token, BucketRequest Request) read)
    {
        if (clock.Now < read.Request.Deadline)
        {
            return false;
        }

        _nearbyReadExpiredAt = read.Request.Nearby == DatacenterId.None ? _nearbyReadExpiredAt : clock.Now;
        responder.Refuse(read.Token, read.Request, Refusal.Unavailable);
        return true;
    }
}
