using System.Diagnostics;

namespace OrleansStore.Service.Tracing;

/// <summary>Measures the steps of one traced request in a replica. Once the request is in the mailbox, only the turns of its bucket use this object.</summary>
internal sealed class ReplicaTrace
{
    /// <summary>
    /// The trace flag with which a router asks for the <see cref="ReplicaTimings"/> in the reply. It is used only between datacenters, where all releases
    /// accept any flags. An older replica therefore ignores it, and an older router never gets a reply that it cannot read.
    /// </summary>
    public const ActivityTraceFlags ReturnsTimings = (ActivityTraceFlags)0x80;

    // Queue, propose, commit and apply take the other places.
    private const int MaxCopies = ReplicaTimings.MaxSteps - 4;

    private readonly MonotonicTime _arrived;
    private readonly List<ReplicaStep> _copies = [];
    private TimeSpan? _submitted;
    private TimeSpan? _proposed;
    private TimeSpan _lastFlush;

    private ReplicaTrace(ActivityContext caller, BucketId bucket, MonotonicTime arrived) => (Caller, Bucket, _arrived) = (caller, bucket, arrived);

    public BucketId Bucket { get; }

    /// <summary>The span of the router that sent the request.</summary>
    public ActivityContext Caller { get; }

    public bool IsExplained => (Caller.TraceFlags & ReturnsTimings) != 0;

    public bool IsSampled => (Caller.TraceFlags & ActivityTraceFlags.Recorded) != 0 && StoreActivities.IsOn;

    /// <summary>The log entry of the request; <see cref="LogIndex.None"/> until it is proposed.</summary>
    public LogIndex Index { get; private set; }

    /// <summary>The token of the storage write that contains the entry.</summary>
    public ulong WriteToken { get; private set; }

    public bool IsFinished { get; private set; }

    /// <summary>Returns null if neither the router nor this process has a use for the measurements.</summary>
    public static ReplicaTrace? Start(ActivityContext caller, BucketId bucket, MonotonicTime now) =>
        new ReplicaTrace(caller, bucket, now) is var trace && (trace.IsExplained || trace.IsSampled) ? trace : null;

    public void OnSubmitted(MonotonicTime now) => _submitted = now - _arrived;

    /// <summary>Notes that the replica begins to process the inputs of a turn, which may apply the entry.</summary>
    public void OnFlush(MonotonicTime now) => _lastFlush = now - _arrived;

    public void OnProposed(LogIndex index, ulong writeToken, MonotonicTime now) => (Index, WriteToken, _proposed) = (index, writeToken, now - _arrived);

    /// <summary>Notes that a datacenter has the entry on its disk. Only its first report counts.</summary>
    public void OnDurable(ReplicaStepKind kind, DatacenterId datacenter, MonotonicTime now)
    {
        if (_proposed is { } proposed && _copies.Count < MaxCopies && !_copies.Exists(copy => copy.Datacenter == datacenter))
        {
            _copies.Add(new ReplicaStep(kind, proposed, now - _arrived - proposed, datacenter));
        }
    }

    /// <summary>Ends the measurement when the replica answers.</summary>
    /// <param name="applied">The applied index of the replica.</param>
    /// <param name="now">The time.</param>
    public ReplicaTimings Finish(LogIndex applied, MonotonicTime now)
    {
        IsFinished = true;
        var total = now - _arrived;
        var queue = new ReplicaStep(ReplicaStepKind.Queue, TimeSpan.Zero, _submitted ?? total);
        if (_submitted is not { } submitted)
        {
            return new(total, [queue]);
        }

        if (_proposed is not { } proposed)
        {
            return new(total, [queue, Step(ReplicaStepKind.Execute, submitted, total)]);
        }

        var propose = Step(ReplicaStepKind.Propose, submitted, proposed);
        var committed = _lastFlush > proposed ? _lastFlush : proposed;
        return applied >= Index
            ? new(total, [queue, propose, Step(ReplicaStepKind.Commit, proposed, committed), .. _copies, Step(ReplicaStepKind.Apply, committed, total)])
            : new(total, [queue, propose, Step(ReplicaStepKind.Commit, proposed, total), .. _copies]);

        static ReplicaStep Step(ReplicaStepKind kind, TimeSpan start, TimeSpan end) => new(kind, start, end - start);
    }
}
