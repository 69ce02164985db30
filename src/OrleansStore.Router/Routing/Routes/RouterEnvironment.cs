using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Routes;

/// <summary>The ports, options and limits that the routers of all keyspaces in a process share. Safe for concurrent use.</summary>
internal sealed class RouterEnvironment : IDisposable
{
    /// <summary>Creates the environment of a process.</summary>
    /// <param name="datacenter">The name of the local datacenter.</param>
    /// <param name="client">Reaches the replicas.</param>
    /// <param name="status">The engine's status of this datacenter.</param>
    /// <param name="time">The clock for pauses and deadlines.</param>
    /// <param name="random">The source for retry jitter and ids, which must not be used elsewhere.</param>
    /// <param name="options">Valid options.</param>
    public RouterEnvironment(string datacenter, IBucketClient client, IStoreStatusSource status, TimeProvider time, IRandomSource random, RouterOptions options)
    {
        (Datacenter, Client, Status, Time, Options) = (datacenter, client, status, time, options);
        Random = new LockedRandom(random);
        Admission = new FairGate(options.MaxInFlight, options.MaxScans, time, () => client.Distance);
        Metrics = new RouterMetrics(datacenter, Admission, () => status.Readiness, Indexes, Queues);
        FanOut = new FanOut(options.MaxInFlight / 2);
        TransactionMemory = new ReplyBudget(() => client.Memory.TransactionBytes, time);
        Zones = new TimeZones(() => client.Now);
        Backlogs = new BacklogShare(() => client.Memory.BacklogBytes);
        TopologyAdopted = new Signal(time);
        Caller = new BucketCaller(client, TopologyAdopted, time, Random, options, Metrics);
    }

    public string Datacenter { get; }

    /// <summary>Set after the routers of all keyspaces have adopted a topology.</summary>
    public Signal TopologyAdopted { get; }

    /// <summary>False while an empty folder may still take another bucket count from its store. No key can be routed until then.</summary>
    public bool KnowsBuckets
    {
        get => Volatile.Read(ref field);
        set
        {
            Volatile.Write(ref field, value);
            TopologyAdopted.Set();
        }
    } = true;

    public IBucketClient Client { get; }

    /// <summary>The status and administration of this datacenter, which the engine provides.</summary>
    public IStoreStatusSource Status { get; }

    public TimeProvider Time { get; }

    public IRandomSource Random { get; }

    public RouterOptions Options { get; }

    /// <summary>Lends half of the request slots to requests with many steps.</summary>
    public FanOut FanOut { get; }

    public RouterMetrics Metrics { get; }

    public BucketCaller Caller { get; }

    public FairGate Admission { get; }

    /// <summary>The memory for the records that running transactions over several buckets have read.</summary>
    public ReplyBudget TransactionMemory { get; }

    public AgeClock Ages { get; } = new();

    public IndexTroubles Indexes { get; } = new();

    public QueueGauges Queues { get; } = new();

    public TimeZones Zones { get; }

    public BacklogShare Backlogs { get; }

    /// <summary>The access control of this process. It reads its records through a router, so it is attached once the routers exist.</summary>
    public AccessControl Access
    {
        get => field ?? throw new InvalidOperationException("Access control is not attached yet.");
        set;
    }

    /// <summary>The file system of this process; null until the engine has attached one.</summary>
    public IFileLayer? Files { get; set; }

    /// <summary>The backups of this process; null until the engine has attached them.</summary>
    public IBackupLayer? Backups { get; set; }

    public SiloId Local => Client.Local;

    /// <summary>The datacenter of this process.</summary>
    public DatacenterId Home => Client.Home;

    public MonotonicTime Now => Client.Now;

    public WallTime Wall => Client.Wall;

    /// <summary>Whether all replicas understand <see cref="Transaction.Intent"/> and <see cref="Transaction.Drains"/>.</summary>
    public bool KnowsIntents => Client.FeatureFloor >= FeatureLevels.Intents;

    /// <summary>Whether all replicas have the rules of <see cref="FeatureLevels.DocumentVersions"/>.</summary>
    public bool KnowsDocumentVersions => Client.FeatureFloor >= FeatureLevels.DocumentVersions;

    /// <summary>The number of buckets that a scan may query at a time, given the scans in progress.</summary>
    public int ScanParallelism => Math.Max(Options.SharedScanParallelism, Options.ScanParallelism / Math.Max(1, Admission.RunningScans));

    public RequestClock StartClock(in RequestContext context, CancellationToken cancellationToken) =>
        new(Client, context.Timeout, Options.AnswerMargin, Time, cancellationToken);

    /// <summary>Creates an idempotency key, for a write outside of any session.</summary>
    /// <remarks>It has 48 bits of time and then 80 random bits, so a bucket inserts recent keys next to each other, in memory that is still cached.</remarks>
    public RequestId CreateRequestKey() => RequestId.ForKey($"{CreateTimestamp():x16}{Random.NextUInt64():x16}");

    /// <summary>Lets an idempotency key hold only in the slots of its request, if the keyspace grows.</summary>
    /// <remarks>A bucket finds the result of an attempt in either form. Only requests that are routed by their keys may use this.</remarks>
    public static RequestIdentity LimitToSlots(RequestIdentity identity, bool grows) =>
        grows && identity.Id.Form == RequestIdForm.Opaque ? identity with { IsPerSlot = true } : identity;

    /// <summary>Returns 48 bits of wall-clock time, followed by 16 random bits that break ties.</summary>
    private ulong CreateTimestamp() => ((ulong)Wall.UnixMilliseconds << 16) | (ushort)Random.NextUInt64();

    /// <summary>Completes once <see cref="KnowsBuckets"/> is true.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>, after the timeout.</exception>
    public async ValueTask RequireBucketsAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!await TopologyAdopted.TryWaitUntilAsync(() => KnowsBuckets, timeout, cancellationToken))
        {
            throw CreateTimeout();
        }
    }

    /// <summary>Creates the refusal of a request that has waited in vain before it was routed.</summary>
    public StoreException CreateTimeout() => new(
        ErrorCode.Unavailable,
        Status.NotReadyReason is { } reason
            ? $"This datacenter is not ready: {reason}"
            : "A feature level, topology or upload that the request needs was not available in time. Try again.",
        isTransient: true);

    public WriteResult ThrottledWrite() => new(WriteStatus.Throttled, Revision.None) { RetryAfter = Options.ThrottleDelay };

    /// <summary>Whether a majority of a bucket's voters is directly reachable.</summary>
    public bool ReachesMajority(PlacementMap map, BucketId bucket)
    {
        var voters = map.SilosOf(bucket);
        return CountReachable(voters) > voters.Length / 2;
    }

    /// <summary>Whether a voter or a learner of a bucket is directly reachable.</summary>
    public bool ReachesAnyReplica(PlacementMap map, BucketId bucket) =>
        CountReachable(map.SilosOf(bucket)) > 0 || CountReachable(map.LearnersOf(bucket)) > 0;

    /// <inheritdoc/>
    public void Dispose()
    {
        Metrics.Dispose();
        Access.Dispose();
    }

    private int CountReachable(ReadOnlySpan<DatacenterId> datacenters)
    {
        var count = 0;
        foreach (var datacenter in datacenters)
        {
            count += Client.IsReachable(datacenter) ? 1 : 0;
        }

        return count;
    }
}
