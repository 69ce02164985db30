namespace OrleansStore.Contract;

/// <summary>The settings of a keyspace. A missing member keeps its value. Null resets a member, except <c>buckets</c> and <c>primary</c>.</summary>
/// <param name="Buckets">How many buckets a new keyspace gets. Without it, the keyspace has 64 and uses as many as it needs.</param>
/// <param name="Primary">The datacenter that should lead the buckets, or <c>ring</c>, <c>here</c> or <c>follow-callers</c>.</param>
/// <param name="Name">Must be the name in the path. It is accepted so that a response can be edited and sent back.</param>
/// <param name="Id">Marks a response that is sent back. An unchanged <c>primary</c> then has no effect.</param>
/// <param name="FollowsCallers">True replaces <c>primary</c> by <c>follow-callers</c>.</param>
/// <param name="State">A member of the response, which is ignored.</param>
/// <param name="SplittingTo">A member of the response, which is ignored.</param>
/// <param name="Bytes">A member of the response, which is ignored.</param>
/// <param name="Records">A member of the response, which is ignored.</param>
/// <param name="Files">A member of the response, which is ignored.</param>
/// <param name="FileBytes">A member of the response, which is ignored.</param>
/// <param name="Locks">A member of the response, which is ignored.</param>
/// <param name="Leases">A member of the response, which is ignored.</param>
/// <param name="Sessions">A member of the response, which is ignored.</param>
/// <param name="Watches">A member of the response, which is ignored.</param>
/// <param name="BucketsInUse">How many of its 64 buckets a new growing keyspace uses at first. It is ignored for an existing keyspace.</param>
/// <param name="FixedRing">A member of the response, which is ignored.</param>
internal sealed record KeyspaceBody(
    int? Buckets = null, string? Primary = null, string? Name = null, long? Id = null, bool? FollowsCallers = null, string? State = null,
    int? SplittingTo = null, long? Bytes = null, long? Records = null, long? Files = null, long? FileBytes = null, long? Locks = null, long? Leases = null,
    long? Sessions = null, long? Watches = null, int? BucketsInUse = null, bool? FixedRing = null)
{
    private const int MaxNames = 64;

    // The serializer calls a setter only for a member that is present. The setters replace null by the value that resets a setting of KeyspacePolicy.

    /// <summary>The datacenters or regions that vote and hold all records.</summary>
    public IReadOnlyList<string>? Synchronous { get; set => field = Names(value); }

    /// <summary>The datacenters or regions that hold all records for nearby reads. Writes do not wait for them.</summary>
    public IReadOnlyList<string>? Asynchronous { get; set => field = Names(value); }

    /// <summary>The datacenter that votes and keeps only the latest writes.</summary>
    public string? Witness { get; set => field = value ?? string.Empty; }

    /// <summary>The replicas that a write waits for: <c>quorum</c> or <c>all-sync</c>.</summary>
    public string? Acknowledge
    {
        get;
        set => field = value is null or WireNames.Quorum or WireNames.AllSynchronous
            ? value ?? WireNames.Quorum
            : throw new MalformedJsonException("The value must be quorum or all-sync.");
    }

    /// <summary>The replicas that serve linearizable reads: <c>leader</c>, or <c>local</c> for all full replicas, for which writes then wait.</summary>
    public string? Reads
    {
        get;
        set => field = value is null or WireNames.LeaderReads or WireNames.LocalReads
            ? value ?? WireNames.LeaderReads
            : throw new MalformedJsonException("The value must be leader or local.");
    }

    /// <summary>The time to live of records that are written without one and without a lease.</summary>
    public TimeSpan? DefaultTtl { get; set => field = Limit(value); }

    /// <summary>How long each bucket keeps changes for watches and reads of the past.</summary>
    public TimeSpan? History { get; set => field = Limit(value); }

    /// <summary>How many bytes of changes each bucket keeps.</summary>
    public long? HistoryBytes { get; set => field = Limit(value); }

    /// <summary>The total size of records at which writes that add data are refused.</summary>
    public long? QuotaBytes { get; set => field = Limit(value); }

    /// <summary>How many reads, writes and scan pages each silo accepts per second.</summary>
    public int? QuotaRequests { get; set => field = Limit(value); }

    /// <summary>How many copies each block of a file has.</summary>
    public int? FileCopies { get; set => field = Limit(value); }

    /// <summary>The size up to which a file is kept in one record with its name.</summary>
    public int? InlineBytes { get; set => field = Limit(value); }

    /// <summary>Whether new blocks of files and tables are compressed.</summary>
    public bool? Compression { get; set => field = value ?? true; }

    /// <summary>The total size of files at which writes that add to it are refused.</summary>
    public long? QuotaFileBytes { get; set => field = Limit(value); }

    /// <summary>The size of a bucket at which the keyspace doubles by itself. Null turns that off. A new keyspace starts with 1 GiB.</summary>
    public long? SplitBytes { get; set => field = Limit(value, "turn automatic splitting off"); }

    /// <summary>The number of buckets up to which it does so.</summary>
    public int? MaxBuckets { get; set => field = Limit(value); }

    public KeyspacePolicy ToPolicy() => new()
    {
        Synchronous = Synchronous,
        Asynchronous = Asynchronous,
        Witness = Witness,
        Acknowledge = WireNames.ParseAcknowledgement(Acknowledge),
        Reads = WireNames.ParseReadPolicy(Reads),
        DefaultTimeToLive = DefaultTtl,
        History = History,
        HistoryBytes = HistoryBytes,
        QuotaBytes = QuotaBytes,
        QuotaRequests = QuotaRequests,
        FileCopies = FileCopies,
        InlineBytes = InlineBytes,
        Compression = Compression,
        QuotaFileBytes = QuotaFileBytes,
        SplitBytes = SplitBytes,
        MaxBuckets = MaxBuckets,
    };

    private static IReadOnlyList<string> Names(IReadOnlyList<string>? names) =>
        names?.Count > MaxNames ? throw new MalformedJsonException($"The array has {names.Count} elements. At most {MaxNames} are allowed.") : names ?? [];

    // Zero is refused because it is ambiguous: it could mean "nothing" or "no limit".
    private static T Limit<T>(T? value, string effectOfNull = "restore the default")
        where T : struct => value is { } given && given.Equals(default(T))
            ? throw new MalformedJsonException($"The value must be above zero. To {effectOfNull}, use null.")
            : value.GetValueOrDefault();
}

/// <summary>A keyspace. A setting that has its default value is omitted.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its number.</param>
/// <param name="Buckets">How many buckets it has.</param>
/// <param name="Primary">The datacenter that should lead its buckets, or <c>ring</c> if the leaders are spread.</param>
/// <param name="State"><c>active</c>, <c>restoring</c> or <c>deleting</c>.</param>
/// <param name="FollowsCallers">Whether the primary moves to the datacenter that gets most requests.</param>
/// <param name="Synchronous">The datacenters that vote and hold all records.</param>
/// <param name="Asynchronous">The datacenters that hold all records for nearby reads. Writes do not wait for them.</param>
/// <param name="Witness">The datacenter that votes and keeps only the latest writes.</param>
/// <param name="Acknowledge">The replicas that a write waits for: <c>quorum</c> or <c>all-sync</c>.</param>
/// <param name="DefaultTtl">The time to live of records that are written without one and without a lease.</param>
/// <param name="History">How long each bucket keeps changes for watches and reads of the past.</param>
/// <param name="HistoryBytes">How many bytes of changes each bucket keeps.</param>
/// <param name="QuotaBytes">The total size of records at which writes that add data are refused.</param>
/// <param name="QuotaRequests">How many reads, writes and scan pages each silo accepts per second.</param>
/// <param name="Bytes">With <c>usage=true</c>: the total size of its records.</param>
/// <param name="Records">With <c>usage=true</c>: how many records it has.</param>
/// <param name="FileCopies">How many copies each block of a file has.</param>
/// <param name="InlineBytes">The size up to which a file is kept in one record with its name.</param>
/// <param name="Compression">Whether new blocks of files and tables are compressed.</param>
/// <param name="QuotaFileBytes">The total size of files at which writes that add to it are refused.</param>
/// <param name="Files">With <c>usage=true</c>: how many files it has, if any.</param>
/// <param name="FileBytes">With <c>usage=true</c>: the total size of its files, if it has any.</param>
/// <param name="SplitBytes">The size of a bucket at which it doubles by itself, unless that is 1 GiB or off. Its <c>split</c> route tells those apart.</param>
/// <param name="MaxBuckets">The number of buckets up to which it does so.</param>
/// <param name="SplittingTo">During a split: how many buckets it will have.</param>
/// <param name="Reads"><c>local</c> if every full replica serves linearizable reads.</param>
/// <param name="Locks">With <c>usage=true</c>: how many holders and waiters its locks have, if any.</param>
/// <param name="Leases">With <c>usage=true</c>: how many leases it has, if any.</param>
/// <param name="Sessions">With <c>usage=true</c>: how many write sessions its buckets hold, if any.</param>
/// <param name="Watches">With <c>usage=true</c>: how many watches it has at this silo, if any.</param>
/// <param name="BucketsInUse">For a growing keyspace: how many of its buckets it uses.</param>
/// <param name="FixedRing">True if its primary was set to <c>ring</c>. Without it, that value of <c>primary</c> stands for <c>auto</c>.</param>
internal sealed record KeyspaceAnswer(
    string Name, uint Id, int Buckets, string Primary, string State, bool FollowsCallers = false, IReadOnlyList<string>? Synchronous = null,
    IReadOnlyList<string>? Asynchronous = null, string? Witness = null, string? Acknowledge = null, TimeSpan? DefaultTtl = null, TimeSpan? History = null,
    long? HistoryBytes = null, long? QuotaBytes = null, int? QuotaRequests = null, long? Bytes = null, long? Records = null, int? FileCopies = null,
    int? InlineBytes = null, bool? Compression = null, long? QuotaFileBytes = null, long? Files = null, long? FileBytes = null,
    long? SplitBytes = null, int? MaxBuckets = null, int? SplittingTo = null, string? Reads = null, long? Locks = null, long? Leases = null,
    long? Sessions = null, long? Watches = null, int? BucketsInUse = null, bool? FixedRing = null)
{
    public const string Ring = "ring";
    public const string Deleting = "deleting";
    public const string Restoring = "restoring";

    public KeyspacePolicy ToPolicy() => new()
    {
        Synchronous = Synchronous,
        Asynchronous = Asynchronous,
        Witness = Witness,
        Acknowledge = WireNames.ParseAcknowledgement(Acknowledge),
        Reads = WireNames.ParseReadPolicy(Reads),
        DefaultTimeToLive = DefaultTtl,
        History = History,
        HistoryBytes = HistoryBytes,
        QuotaBytes = QuotaBytes,
        QuotaRequests = QuotaRequests,
        FileCopies = FileCopies,
        InlineBytes = InlineBytes,
        Compression = Compression,
        QuotaFileBytes = QuotaFileBytes,
        SplitBytes = SplitBytes,
        MaxBuckets = MaxBuckets,
    };
}

/// <summary>The progress and the settings of a keyspace's splits.</summary>
/// <param name="Keyspace">The name of the keyspace.</param>
/// <param name="Buckets">How many buckets it has after the completed doublings.</param>
/// <param name="WantedBuckets">How many it has after the ordered ones. If that is more, a split is running.</param>
/// <param name="SplitBuckets">How many of its buckets have split in the running doubling.</param>
/// <param name="MaxBuckets">The number of buckets up to which it doubles by itself.</param>
/// <param name="SplitBytes">The size of a bucket at which it does so. It is omitted if automatic splitting is off.</param>
/// <param name="WaitsFor">The reason why the running doubling waits, if one is known.</param>
/// <param name="GrowthBytes">While a growing keyspace uses fewer than 64 buckets: the size of a bucket at which it doubles.</param>
internal sealed record SplitAnswer(
    string Keyspace, int Buckets, int WantedBuckets, int SplitBuckets, int MaxBuckets, long? SplitBytes = null, string? WaitsFor = null,
    long? GrowthBytes = null);

/// <summary>All keyspaces.</summary>
/// <param name="Keyspaces">The keyspaces, including the default one.</param>
internal sealed record KeyspacesAnswer(IReadOnlyList<KeyspaceAnswer> Keyspaces);

/// <summary>The result of advancing the revisions of one page of buckets.</summary>
/// <param name="Revision">The lowest revision that these buckets now have.</param>
/// <param name="Next">The cursor of the next page, or null after the last page.</param>
internal sealed record RevisionsAnswer(Revision Revision, int? Next);
