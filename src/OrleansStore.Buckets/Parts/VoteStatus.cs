namespace OrleansStore.Buckets.Parts;

/// <summary>A bucket's vote on an attempt. The values are part of the wire format: append only, 0 is never valid.</summary>
public enum VoteStatus : byte
{
    /// <summary>The bucket has not voted, and may or may not do so later. Nothing follows from that.</summary>
    None = 1,

    /// <summary>The part will commit if all other buckets vote yes too. This vote is in the log.</summary>
    Yes = 2,

    /// <summary>The part has committed, so all other parts will commit too.</summary>
    Committed = 3,

    /// <summary>The bucket will never vote yes on this attempt, so no part of it will commit.</summary>
    No = 4,
}
