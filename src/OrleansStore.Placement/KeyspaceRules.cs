namespace OrleansStore.Placement;

/// <summary>
/// The part of a keyspace's policy that does not affect where its replicas are. A zero value means the default of a keyspace without a policy.
/// </summary>
public sealed record KeyspaceRules
{
    /// <summary>The rules of a keyspace without a policy.</summary>
    public static readonly KeyspaceRules None = new();

    /// <summary>Whether the primary datacenter moves to where most requests come from.</summary>
    public bool FollowsCallers { get; init; }

    /// <summary>Whether a write waits for all voters that keep up, and not only for a majority.</summary>
    public bool AwaitsAllVoters { get; init; }

    /// <summary>Whether each full replica serves linearizable reads under a read lease.</summary>
    internal bool ReadsLocally { get; init; }

    /// <summary>The time to live of records that are written with neither a time to live nor a lease, in whole milliseconds.</summary>
    public TimeSpan DefaultTimeToLive { get; init; }

    /// <summary>How long a bucket keeps changes; whole milliseconds.</summary>
    public TimeSpan HistoryAge { get; init; }

    /// <summary>How many bytes of changes a bucket keeps.</summary>
    public long HistoryBytes { get; init; }

    /// <summary>How many bytes the records of all buckets may have together.</summary>
    public long QuotaBytes { get; init; }

    /// <summary>The number of requests per second that each silo accepts.</summary>
    public int QuotaRequests { get; init; }

    /// <summary>How many copies each block of a file has.</summary>
    public int FileCopies { get; init; }

    /// <summary>The size up to which a file is stored in its name.</summary>
    public int InlineBytes { get; init; }

    /// <summary>Whether new blocks are stored without compression.</summary>
    public bool SkipsCompression { get; init; }

    /// <summary>How many bytes all files may have together.</summary>
    public long QuotaFileBytes { get; init; }

    /// <summary>Whether the leaders follow a sustained load, while the ring places the replicas.</summary>
    internal bool HasAutomaticLeaders { get; init; }

    /// <summary>The directories that keep the versions of their files.</summary>
    internal VersionRules Versions { get; init; }

    /// <summary>Whether a setting of files differs from its default.</summary>
    internal bool HasFileSettings => (FileCopies, InlineBytes, SkipsCompression, QuotaFileBytes) != (0, 0, false, 0);

    internal bool IsValid => IsWhole(DefaultTimeToLive) && IsWhole(HistoryAge) && HistoryBytes >= 0 && QuotaBytes >= 0 && QuotaRequests >= 0
        && FileCopies is >= 0 and <= KeyspacePolicy.MaxFileCopies && InlineBytes is >= 0 and <= KeyspacePolicy.MaxInlineBytes && QuotaFileBytes >= 0;

    private static bool IsWhole(TimeSpan time) => time >= TimeSpan.Zero && time.Ticks % TimeSpan.TicksPerMillisecond == 0;
}
