namespace OrleansStore.Consensus.State;

/// <summary>Counts the ticks until a replica campaigns (Raft section 5.2). On a leader, it paces the quorum check and limits a leadership transfer.</summary>
/// <remarks>
/// <code>
///  restart                                       base timeout                                  timeout
///     |---- ElectionTimeoutTicks ----|---- extension ----|---- priority delay ----|---- jitter ----|
/// </code>
/// </remarks>
internal sealed class ElectionTimer(RaftOptions options, IRandomSource random)
{
    private int _elapsedTicks;

    // The ticks by which slow links or machines lengthen the base timeout.
    private int _extensionTicks;

    // The remaining ticks during which a requested campaign is retried while it is undecided. Ticks during which a vote promise blocks the campaign do not
    // count. Retries are needed because the promises of other voters may expire slightly later, and those voters do not respond until then.
    private int _requestTicks;

    /// <summary>The randomized timeout after which this replica campaigns, without the extension.</summary>
    public int TimeoutTicks { get; set; }

    /// <summary>Whether the timeout that all replicas share has elapsed. The priority delay and the jitter come after it.</summary>
    public bool HasBaseTimeoutElapsed => _elapsedTicks >= BaseTicks;

    public int TicksUntilBaseTimeout => BaseTicks - _elapsedTicks;

    public int TicksUntilTimeout => TimeoutTicks + _extensionTicks - _elapsedTicks;

    public bool IsCampaignRequested => _requestTicks > 0;

    private int BaseTicks => options.ElectionTimeoutTicks + _extensionTicks;

    /// <summary>Lengthens the base timeout to four round trips, but at most threefold. A lost link skips the extension with the rest of that timeout.</summary>
    public void AdaptTo(TimeSpan roundTrip) =>
        _extensionTicks = (int)Math.Clamp((4 * roundTrip / options.TickInterval) - options.ElectionTimeoutTicks, 0, 2 * options.ElectionTimeoutTicks);

    public void Advance(int ticks) => _elapsedTicks += ticks;

    public void Restart() => _elapsedTicks = 0;

    public void DrawTimeout() =>
        TimeoutTicks = options.ElectionTimeoutTicks + (options.Priority * options.PriorityDelayTicks) + random.Next(options.ElectionJitterTicks);

    /// <summary>Skips the rest of the base timeout, so that only the priority delay and the jitter remain.</summary>
    public void SkipBaseTimeout() => _elapsedTicks = Math.Max(_elapsedTicks, BaseTicks);

    /// <summary>Ends the base timeout after one heartbeat interval and the extension.</summary>
    public void ShortenBaseTimeout() => _elapsedTicks = options.ElectionTimeoutTicks - options.HeartbeatTicks;

    /// <summary>Keeps the priority delay and the jitter from starting.</summary>
    public void HoldAtBaseTimeout() => _elapsedTicks = Math.Min(_elapsedTicks, BaseTicks);

    /// <summary>Makes the replica campaign as soon as its promise allows, and retry for one election timeout. Has no effect without vote promises.</summary>
    public void RequestCampaign() => _requestTicks = options.Lease == LeasePolicy.Promise ? options.ElectionTimeoutTicks : 0;

    public void CancelCampaignRequest() => _requestTicks = 0;

    /// <summary>Counts one tick of a requested campaign, and returns whether it is time to start or retry it.</summary>
    /// <remarks>
    /// Retries use pre-votes, which do not bind the voters. After a split vote, the replica retries before the election timeout, once two rounds of messages
    /// have had time to complete. Only one replica is asked to campaign, so the split does not repeat.
    /// </remarks>
    public bool TickCampaignRequest(RaftRole role)
    {
        if (!IsCampaignRequested)
        {
            return false;
        }

        _requestTicks--;
        return role switch
        {
            RaftRole.Follower => true,
            RaftRole.PreCandidate => _elapsedTicks >= options.HeartbeatTicks,
            _ => _elapsedTicks >= (2 * options.HeartbeatTicks) + _extensionTicks,
        };
    }
}
