using OrleansStore.Consensus;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Replicas;

/// <summary>The settings of a bucket replica.</summary>
public sealed class BucketReplicaOptions
{
    /// <summary>The Raft settings. Asynchronous storage writes must be enabled.</summary>
    public required RaftOptions Raft { get; init; }

    /// <summary>Requests that may wait for an answer; past it they are throttled. 8,192 by default.</summary>
    public int MaxPendingRequests { get; init; } = 8192;

    /// <summary>The retry delay returned to a throttled client. 50 ms by default.</summary>
    public TimeSpan ThrottleDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a bucket without requests stays awake. 10 s by default.</summary>
    public TimeSpan HibernateAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a leader waits for a write of its own storage before it hands over to a replica that holds the whole log. 1 s by default: longer than a healthy
    /// disk takes.
    /// </summary>
    public TimeSpan StallPatience { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum difference between the wall clocks of two leaders. 1 s by default, because a datacenter whose clock is off by more than half a second does
    /// not lead.
    /// </summary>
    public TimeSpan MaxClockDifference { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A snapshot is taken once the log since the last one has more bytes than this, and more than the state. 1 MiB by default. Larger
    /// means less writing and longer recovery.</summary>
    public long MinSnapshotLogBytes { get; init; } = 1024 * 1024;

    /// <summary>Bytes of log that are kept behind a snapshot, so that a follower that is only slow needs none. 256 KiB by default.</summary>
    public long TrailingLogBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// The maximum bytes of entries in one write. A larger batch is split, and a single larger entry is written alone. 2 MiB by default. Storage must accept
    /// writes of this size.
    /// </summary>
    public long MaxWriteBytes { get; init; } = 2 * 1024 * 1024;

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        var errors = new List<string>(Raft.Validate());
        errors.Require(Raft.AsyncStorageWrites, $"Raft.AsyncStorageWrites must be on.");
        errors.Require(MaxPendingRequests > 0, $"MaxPendingRequests = {MaxPendingRequests} must be above 0.");
        errors.Require(ThrottleDelay > TimeSpan.Zero, $"ThrottleDelay = {ThrottleDelay} must be above 0.");
        errors.Require(HibernateAfter > TimeSpan.Zero, $"HibernateAfter = {HibernateAfter} must be above 0.");
        errors.Require(StallPatience > TimeSpan.Zero, $"StallPatience = {StallPatience} must be above 0.");
        errors.Require(MinSnapshotLogBytes > 0, $"MinSnapshotLogBytes = {MinSnapshotLogBytes} must be above 0.");
        errors.Require(TrailingLogBytes >= 0, $"TrailingLogBytes = {TrailingLogBytes} must not be negative.");
        errors.Require(MaxWriteBytes > 0, $"MaxWriteBytes = {MaxWriteBytes} must be above 0.");
        return errors;
    }
}
