namespace OrleansStore.Placement;

/// <summary>The part of a keyspace's policy that has no influence on where its copies are. Zero means what a keyspace without a policy has.</summary>
public sealed record KeyspaceRules
{
    /// <summary>The rules of a keyspace without a policy.</summary>
    public static readonly KeyspaceRules None = new();

    /// <summary>Whether the primary datacenter moves to where most requests come from.</summary>
    public bool FollowsCallers { get; init; }

    /// <summary>Whether a write waits for all voters that keep up, and not only for a majority.</summary>
    public bool AwaitsAllVoters { get; init; }

    /// <summary>The time to live of records that are written without one and without a lease; whole milliseconds.</summary>
    public TimeSpan DefaultTimeToLive { get; init; }

    /// <summary>How long a bucket keeps changes; whole milliseconds.</summary>
    public TimeSpan HistoryAge { get; init; }

    /// <summary>How many bytes of changes a bucket keeps.</summary>
    public long HistoryBytes { get; init; }

    /// <summary>How many bytes the records of all buckets may have together.</summary>
    public long QuotaBytes { get; init; }

    /// <summary>How many requests each silo takes in a second.</summary>
    public int QuotaRequests { get; init; }

    internal bool IsValid => IsWhole(DefaultTimeToLive) && IsWhole(HistoryAge) && HistoryBytes >= 0 && QuotaBytes >= 0 && QuotaRequests >= 0;

    private static bool IsWhole(TimeSpan time) => time >= TimeSpan.Zero && time.Ticks % TimeSpan.TicksPerMillisecond == 0;
}
