using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leases;

/// <summary>The read leases that a leader has granted in its term. All times are on the leader's clock.</summary>
internal sealed class ReadLeaseHolders(TimeSpan duration, InputClock clock)
{
    private readonly List<Holder> _holders = [];
    private MonotonicTime? _lastEnd;
    private MonotonicTime? _suspendedUntil;

    /// <summary>Whether any lease is running.</summary>
    public bool Any => clock.Now < _lastEnd;

    /// <summary>Whether a lease was granted in this term, so that a commit may be waiting for its end.</summary>
    public bool HasGranted => _lastEnd is not null;

    /// <summary>Returns an index, or the highest one below it that every holder has.</summary>
    public LogIndex LimitToHeld(LogIndex index)
    {
        foreach (var holder in _holders)
        {
            index = clock.Now < holder.End && holder.Member.Match < index ? holder.Member.Match : index;
        }

        return index;
    }

    /// <summary>Starts or renews the lease of a member, unless grants are suspended or the member lags. A holder that lags would delay all writes.</summary>
    public bool TryGrant(Progress member, LogIndex lastIndex)
    {
        if (_holders.Find(each => each.Member == member) is not { } holder)
        {
            _holders.Add(holder = new Holder(member));
        }

        if (!holder.KeepsUp(lastIndex, clock.Now, duration) || clock.Now < _suspendedUntil)
        {
            return false;
        }

        _lastEnd = holder.End = clock.Now + duration;
        return true;
    }

    /// <summary>Returns whether all leases have ended. If not, none is renewed for long enough that the caller can try again after their end.</summary>
    public bool TryDrain()
    {
        _suspendedUntil = Any ? _lastEnd + duration : _suspendedUntil;
        return !Any;
    }

    public void Reset()
    {
        _holders.Clear();
        (_lastEnd, _suspendedUntil) = (null, null);
    }

    private sealed class Holder(Progress member)
    {
        // An earlier end of the leader's log, and the time that the member took to reach the mark before it.
        private (LogIndex Index, MonotonicTime? At) _mark;
        private TimeSpan? _lastLag;

        public Progress Member => member;

        public MonotonicTime? End { get; set; }

        /// <summary>Returns whether the member acknowledges entries well within a lease. It is sampled only at requests, which overstates a past lag.</summary>
        public bool KeepsUp(LogIndex lastIndex, MonotonicTime now, TimeSpan lease)
        {
            if (member.Match >= _mark.Index)
            {
                (_lastLag, _mark) = (member.Match == lastIndex ? TimeSpan.Zero : now - _mark.At, (lastIndex, now));
            }

            return _lastLag <= lease * 0.75 && now - _mark.At <= lease / 2;
        }
    }
}
