namespace OrleansStore.Consensus.Quorums;

/// <summary>The state of an election.</summary>
internal enum VoteResult
{
    /// <summary>The result depends on outstanding votes.</summary>
    Pending = 1,

    /// <summary>So many voters rejected the request that a majority is no longer possible.</summary>
    Lost = 2,

    /// <summary>A majority granted their votes. A joint configuration requires a majority of each half.</summary>
    Won = 3,
}
