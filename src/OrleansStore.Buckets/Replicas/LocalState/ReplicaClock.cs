namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>The time of the replica's current input, and the bucket's time, with which a leader stamps commands.</summary>
internal sealed class ReplicaClock(AppliedState applied, ReplicaTime start)
{
    /// <summary>
    /// The rate of the bucket's time while it is ahead of the wall clock. It is below the rate of any real clock, so clock drift cannot increase the lead.
    /// </summary>
    public const double RateWhileAhead = 0.9;

    private ReplicaTime _time = start;

    // A time that the bucket has reached, and when it was seen.
    private (WallTime Time, MonotonicTime At) _reached;

    public MonotonicTime Now => _time.Now;

    public WallTime Wall => _time.Wall;

    public void Set(ReplicaTime time) => _time = time;

    /// <summary>
    /// Returns the timestamp for a new command, which is normally the wall clock. If an earlier leader with a wrong clock left the bucket ahead of it, the
    /// bucket's time advances slightly slower until the wall clock catches up. Pausing it instead would stop all expiry and cleanup.
    /// </summary>
    public WallTime ReadBucketTime()
    {
        var time = _reached.Time + ((Now - _reached.At) * RateWhileAhead);
        if (applied.State.AppliedTime > time)
        {
            time = applied.State.AppliedTime;
            _reached = (time, Now);
        }

        return time > Wall ? time : Wall;
    }
}
