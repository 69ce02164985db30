using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>The settings of one replica. All replicas of a group use the same values, except for <see cref="Id"/> and <see cref="Priority"/>.</summary>
public sealed class RaftOptions
{
    /// <summary>The id of this replica; not <see cref="ReplicaId.None"/>.</summary>
    public required ReplicaId Id { get; init; }

    /// <summary>
    /// The intended duration of a tick; 50 ms by default. The core never measures it, and uses it only to validate durations against tick counts at startup.
    /// </summary>
    public TimeSpan TickInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The ticks without a leader before a replica of priority 0 may campaign; 20 by default (1 s). This is also the interval of the leader's quorum check and
    /// the timeout of a leadership transfer.
    /// </summary>
    public int ElectionTimeoutTicks { get; init; } = 20;

    /// <summary>
    /// A random number of ticks in [0, this) is added to each election timeout, so that replicas rarely campaign at the same time (Raft section 5.2). 10 by
    /// default.
    /// </summary>
    public int ElectionJitterTicks { get; init; } = 10;

    /// <summary>
    /// The ticks between a leader's heartbeats; 5 by default (250 ms). Heartbeats renew the lease. The loss of a whole datacenter is detected sooner by its
    /// link.
    /// </summary>
    public int HeartbeatTicks { get; init; } = 5;

    /// <summary>
    /// The ticks between heartbeats in an idle group (<see cref="RaftCore.IsIdle"/>); 9 by default (450 ms). Heartbeats are the main cost of keeping thousands
    /// of groups awake. At this interval one lost heartbeat ends the lease, which is acceptable for an idle group.
    /// </summary>
    public int IdleHeartbeatTicks { get; init; } = 9;

    /// <summary>The position of this replica in the campaign order: 0 for the primary datacenter, then 1, 2, … in ring order.</summary>
    public int Priority { get; init; }

    /// <summary>Ticks by which each step of <see cref="Priority"/> postpones a campaign; 0 switches the order off. 6 by default.</summary>
    public int PriorityDelayTicks { get; init; } = 6;

    /// <summary>How long a voter promises not to vote for another candidate after it hears from its leader; 750 ms by default.</summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromMilliseconds(750);

    /// <summary>
    /// The fraction of a lease by which two monotonic clocks may drift apart during the lease, in (0, 1); 0.1 by default. The leader shortens its lease by this
    /// fraction, while voters keep their promises for the full duration.
    /// </summary>
    public double MaxClockDrift { get; init; } = 0.1;

    /// <summary>The maximum bytes of entries in one append. A single larger entry is sent alone. 256 KiB by default.</summary>
    public long MaxAppendBytes { get; init; } = 256 * 1024;

    /// <summary>The maximum number of appends in flight to one follower; 256 by default.</summary>
    public int MaxInflightMessages { get; init; } = 256;

    /// <summary>The maximum bytes of entries in flight to one follower, which one append may exceed; 0 means no limit. 4 MiB by default.</summary>
    public long MaxInflightBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// The maximum bytes of proposals waiting to be applied on the leader; 16 MiB by default. Further proposals are rejected. A single larger proposal is
    /// accepted if no other is waiting.
    /// </summary>
    public long MaxUncommittedBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// The maximum bytes of committed entries that are handed out and not yet applied. At least one entry is always handed out. 4 MiB by default.
    /// </summary>
    public long MaxApplyingBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// Whether the core keeps running while storage writes. If so, the driver acknowledges the writes of each <see cref="Ready"/> once they are durable,
    /// instead of calling <see cref="RaftCore.Advance"/>.
    /// </summary>
    public bool AsyncStorageWrites { get; init; } = true;

    /// <summary>Whether a follower forwards proposals to its leader instead of rejecting them.</summary>
    public bool ForwardProposals { get; init; } = true;

    /// <summary>
    /// Whether the leader delays commit notices instead of sending a separate message for each commit. Followers then learn of a commit from the next append,
    /// at the next tick with no proposal in flight, or from the next heartbeat at the latest. Only a follower with <see cref="RaftCore.AwaitsCommits"/> set is
    /// notified immediately. This halves the messages of a group that receives one proposal at a time, and a follower's state is older by that delay.
    /// A tick that follows several commits sends no notice, because another append is likely.
    /// </summary>
    public bool DelayCommitNotices { get; init; } = true;

    /// <summary>Whether a candidate first asks if it could win (Raft thesis, section 9.6).</summary>
    internal bool PreVote { get; init; } = true;

    /// <summary>Whether vote requests and responses carry the sender's commit index.</summary>
    internal bool VotesCarryCommitIndex { get; init; } = true;

    /// <summary>Whether a leader that does not hear from a majority steps down (Raft thesis, section 6.2).</summary>
    internal bool CheckQuorum { get; init; } = true;

    /// <summary>The condition under which the leader serves lease reads.</summary>
    internal LeasePolicy Lease { get; init; } = LeasePolicy.Promise;

    /// <summary>Whether a leader rejects invalid configuration changes.</summary>
    internal bool ValidateConfigChanges { get; init; } = true;

    /// <summary>Whether a leader steps down when it applies a configuration in which it is not a voter.</summary>
    internal bool StepDownOnRemoval { get; init; } = true;

    /// <summary>How long a leader trusts its own lease: <see cref="LeaseDuration"/> less the drift.</summary>
    public TimeSpan TrustedLeaseDuration => LeaseDuration * (1 - MaxClockDrift);

    /// <summary>The ticks between idle heartbeats at which a response may take two round trips before the lease of the previous heartbeat ends.</summary>
    internal int IdleHeartbeatTicksAt(TimeSpan roundTrip) => roundTrip < TickInterval
        ? IdleHeartbeatTicks
        : Math.Min(IdleHeartbeatTicks, Math.Max(HeartbeatTicks, (int)((TrustedLeaseDuration - (2 * roundTrip)) / TickInterval)));

    /// <summary>Returns the same options for another replica.</summary>
    /// <param name="id">The id of the other replica.</param>
    /// <param name="priority">Its position in the campaign order.</param>
    public RaftOptions ForReplica(ReplicaId id, int priority) => new()
    {
        Id = id,
        Priority = priority,
        TickInterval = TickInterval,
        ElectionTimeoutTicks = ElectionTimeoutTicks,
        ElectionJitterTicks = ElectionJitterTicks,
        HeartbeatTicks = HeartbeatTicks,
        IdleHeartbeatTicks = IdleHeartbeatTicks,
        PriorityDelayTicks = PriorityDelayTicks,
        LeaseDuration = LeaseDuration,
        MaxClockDrift = MaxClockDrift,
        MaxAppendBytes = MaxAppendBytes,
        MaxInflightMessages = MaxInflightMessages,
        MaxInflightBytes = MaxInflightBytes,
        MaxUncommittedBytes = MaxUncommittedBytes,
        MaxApplyingBytes = MaxApplyingBytes,
        AsyncStorageWrites = AsyncStorageWrites,
        ForwardProposals = ForwardProposals,
        DelayCommitNotices = DelayCommitNotices,
        PreVote = PreVote,
        VotesCarryCommitIndex = VotesCarryCommitIndex,
        CheckQuorum = CheckQuorum,
        Lease = Lease,
        ValidateConfigChanges = ValidateConfigChanges,
        StepDownOnRemoval = StepDownOnRemoval,
    };

    /// <summary>Returns all validation errors, each with the offending values; empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        var errors = new List<string>();
        errors.Require(Id != ReplicaId.None, $"Id must not be 0.");
        errors.Require(TickInterval > TimeSpan.Zero, $"TickInterval = {TickInterval} must be above 0.");
        errors.Require(HeartbeatTicks > 0, $"HeartbeatTicks = {HeartbeatTicks} must be above 0.");
        errors.Require(
            ElectionTimeoutTicks > HeartbeatTicks, $"ElectionTimeoutTicks = {ElectionTimeoutTicks} must be above HeartbeatTicks = {HeartbeatTicks}.");
        errors.Require(ElectionJitterTicks > 0, $"ElectionJitterTicks = {ElectionJitterTicks} must be above 0, or replicas can split the vote forever.");
        errors.Require(Priority >= 0, $"Priority = {Priority} must not be negative.");
        errors.Require(PriorityDelayTicks >= 0, $"PriorityDelayTicks = {PriorityDelayTicks} must not be negative.");
        errors.Require(MaxClockDrift is > 0 and < 1, $"MaxClockDrift = {MaxClockDrift} must lie between 0 and 1.");
        errors.Require(MaxAppendBytes > 0, $"MaxAppendBytes = {MaxAppendBytes} must be above 0.");
        errors.Require(MaxInflightMessages > 0, $"MaxInflightMessages = {MaxInflightMessages} must be above 0.");
        errors.Require(
            MaxInflightBytes == 0 || MaxInflightBytes >= MaxAppendBytes,
            $"MaxInflightBytes = {MaxInflightBytes} must be 0 or at least MaxAppendBytes = {MaxAppendBytes}.");
        errors.Require(MaxUncommittedBytes > 0, $"MaxUncommittedBytes = {MaxUncommittedBytes} must be above 0.");
        errors.Require(MaxApplyingBytes > 0, $"MaxApplyingBytes = {MaxApplyingBytes} must be above 0.");
        if (Lease == LeasePolicy.Promise)
        {
            var electionTimeout = TickInterval * ElectionTimeoutTicks;
            errors.Require(
                LeaseDuration * (1 + MaxClockDrift) <= electionTimeout,
                $"LeaseDuration = {LeaseDuration} plus the drift of {MaxClockDrift * 100} % must not exceed the election timeout of {electionTimeout}, or " +
                $"voters refuse a candidate after a real failure.");
            errors.Require(
                TickInterval * HeartbeatTicks * 2 <= TrustedLeaseDuration,
                $"HeartbeatTicks = {HeartbeatTicks} of {TickInterval} must fit twice into the trusted lease of {TrustedLeaseDuration}, or one lost heartbeat " +
                $"ends the lease.");
            errors.Require(
                ElectionTimeoutTicks > 2 * IdleHeartbeatTicks,
                $"IdleHeartbeatTicks = {IdleHeartbeatTicks} must fit twice into ElectionTimeoutTicks = {ElectionTimeoutTicks}, or one lost heartbeat starts " +
                $"an election.");
        }

        errors.Require(Lease != LeasePolicy.QuorumCheck || CheckQuorum, $"LeasePolicy.QuorumCheck needs CheckQuorum to be on.");
        return errors;
    }
}
