namespace OrleansStore.Consensus;

/// <summary>
/// The condition under which a leader may serve a read without contacting a majority. All values except <see cref="Promise"/> exist for tests.
/// </summary>
internal enum LeasePolicy
{
    /// <summary>No lease: every linearizable read takes a ReadIndex round, and voters make no promises.</summary>
    None = 1,

    /// <summary>The leader holds a lease until a quorum check makes it step down. This policy counts ticks, so it is unsafe if the process is paused.</summary>
    QuorumCheck = 2,

    /// <summary>The lease is backed by the vote promises of a majority, measured in time (invariant "lease safety").</summary>
    Promise = 3,
}
