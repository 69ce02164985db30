using System.Globalization;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Fronts;

/// <summary>The keyspace of a front whose protocol has one revision for all keys, such as etcd's. It has one bucket, and is created on first use.</summary>
/// <remarks>The store creates it with its own authority, because the operator has enabled the front. Safe for concurrent use.</remarks>
/// <param name="store">The service of the default keyspace; not owned.</param>
/// <param name="name">The name of the keyspace.</param>
/// <param name="time">The clock.</param>
internal sealed class FrontKeyspace(IStoreService store, string name, TimeProvider time)
{
    private static readonly TimeSpan PrepareTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    // Kubernetes compacts by itself after 10 minutes at most, and the default 4 MiB would hold only one replaced value of the largest size.
    private static readonly KeyspacePolicy Policy = new() { History = TimeSpan.FromHours(1), HistoryBytes = 256 * 1024 * 1024 };

    // To clients of etcd and Consul, revision 0 means "now" or "none". This record takes the bucket to revision 1.
    private static readonly StoreKey Marker = new(NamespaceId.System, "A{first-revision}"u8.ToArray());

    private readonly Lock _lock = new();
    private Task<StoreRouter>? _preparing;
    private volatile StoreRouter? _prepared;

    public string Name => name;

    /// <summary>The id of the store; <see cref="StoreId.None"/> before it is formed.</summary>
    public StoreId StoreId => ((StoreRouter)store).DefaultKeyspace.Status.StoreId;

    /// <summary>Reads the revision of an opened keyspace. Every caller that may enter the keyspace may know it.</summary>
    /// <returns><see cref="Revision.None"/> if the read was not served.</returns>
    public static async ValueTask<Revision> ReadRevisionAsync(
        IStoreService opened, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken)
    {
        var own = context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) };
        return (await opened.ReadAsync(Marker, consistency, own, cancellationToken)).Result.Revision;
    }

    /// <summary>Whether this datacenter is cut off from the leader of an opened keyspace. It sends a read only if it has no links to a majority.</summary>
    public static async ValueTask<bool> LacksLeaderAsync(IStoreService opened, RequestContext context, CancellationToken cancellationToken)
    {
        var router = ((StoreRouter)opened).DefaultKeyspace;
        var (map, bucket) = (router.Map, new BucketId(0) { Keyspace = router.Map.Keyspace });
        return map.Contains(bucket) && !router.Environment.ReachesMajority(map, bucket)
            && await ReadRevisionAsync(opened, ReadConsistency.Linearizable, context with { Timeout = LeaderTimeout }, cancellationToken) == Revision.None;
    }

    /// <summary>Returns the bytes of the records of an opened keyspace. Every caller that may enter the keyspace may know them.</summary>
    /// <exception cref="StoreException">The bucket did not answer in time; transient.</exception>
    public static async ValueTask<long> MeasureAsync(IStoreService opened, CancellationToken cancellationToken) =>
        (await opened.ExecuteAsync(new KeyspaceUsageRequest(), InternalPrincipal.Context, cancellationToken)).Bytes;

    /// <summary>Opens the keyspace for one request, and creates it if it is missing. Its revision is at least 1 afterwards.</summary>
    /// <param name="operation">The name of the request, for the audit log.</param>
    /// <param name="context">The caller, which must have some right in the keyspace.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">
    /// The caller may not enter; <see cref="ErrorCode.KeyspaceDiffers"/> if the keyspace does not suit a front;
    /// <see cref="ErrorCode.KeyspaceDeleting"/>; or <see cref="ErrorCode.Unavailable"/>. The outcome of the caller's own request is never in doubt.
    /// </exception>
    public async ValueTask<IStoreService> OpenAsync(string operation, RequestContext context, CancellationToken cancellationToken)
    {
        await store.RequireEntryAsync(operation, name, context, cancellationToken);
        var opened = FindPrepared() ?? await WaitAsync(context.Timeout, cancellationToken);
        return opened.DefaultKeyspace.Rules.DefaultTimeToLive == TimeSpan.Zero
            ? opened
            : throw Unsuitable("has a default time to live, which would delete keys that clients expect to stay. Remove that setting");
    }

    /// <summary>As <see cref="OpenAsync"/>, but returns null if the keyspace does not exist.</summary>
    public async ValueTask<IStoreService?> FindAsync(string operation, RequestContext context, CancellationToken cancellationToken)
    {
        await store.RequireEntryAsync(operation, name, context, cancellationToken);
        return FindPrepared() is null && await TryOpenAsync(cancellationToken) is null ? null : await OpenAsync(operation, context, cancellationToken);
    }

    /// <summary>Returns the leader and the members. Every caller that may enter the keyspace may know them, because its client needs them.</summary>
    /// <param name="protocol">The protocol whose addresses are returned, in lower case.</param>
    /// <param name="operation">The name of the request, for the audit log.</param>
    /// <param name="context">The caller and its timeout.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async ValueTask<FrontStatus> GetStatusAsync(string protocol, string operation, RequestContext context, CancellationToken cancellationToken)
    {
        var opened = await OpenAsync(operation, context, cancellationToken);
        var own = context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) };
        var status = await opened.ExecuteAsync(new StatusRequest(), InternalPrincipal.Context, CancellationToken.None);
        if (status.Buckets[0].Leader is null)
        {
            // A sleeping bucket names no leader until a read wakes it. If the read fails, it really has none.
            await ReadRevisionAsync(opened, ReadConsistency.Linearizable, own with { Timeout = own.Timeout / 2 }, cancellationToken);
            status = await opened.ExecuteAsync(new StatusRequest(), InternalPrincipal.Context, CancellationToken.None);
        }

        var addresses = await new FrontAddresses(store, protocol, name).ListAsync(own, cancellationToken);
        return new FrontStatus(
            status.StoreId,
            status.Buckets[0],
            [.. status.Datacenters.Select(datacenter => new FrontMember(datacenter.Id, datacenter.Name, AddressOf(datacenter.Id)))])
        {
            Links = [.. status.Links.Join(status.Silos, link => link.Peer, silo => silo.Id, (link, silo) => link with { Peer = silo.Datacenter })],
        };

        // A member is a datacenter. Its address is that of this silo, or else of one that is reachable.
        string? AddressOf(DatacenterId datacenter) => status.Silos.Where(silo => silo.Datacenter == datacenter)
            .OrderBy(silo => (silo.Name != status.Silo, status.Links.Any(link => link.Peer == silo.Id && link.State != LinkState.Up)))
            .Select(silo => addresses.GetValueOrDefault(silo.Name))
            .FirstOrDefault(static address => address is not null);
    }

    /// <summary>As <see cref="GetStatusAsync"/>, for a protocol that shows its leader and members to callers without any right.</summary>
    public ValueTask<FrontStatus> GetPublicStatusAsync(string protocol, string operation, RequestContext context, CancellationToken cancellationToken) =>
        GetStatusAsync(protocol, operation, context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) }, cancellationToken);

    private StoreRouter? FindPrepared() => _prepared is { DefaultKeyspace.Exists: true } opened ? opened : null;

    /// <summary>Lets all waiting requests share one preparation, which continues if they give up.</summary>
    private async Task<StoreRouter> WaitAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task<StoreRouter> preparing;
        lock (_lock)
        {
            preparing = _preparing is { IsCompleted: false } ? _preparing : _preparing = PrepareAsync();
        }

        try
        {
            return await preparing.WaitAsync(timeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw NotReady();
        }
    }

    private async Task<StoreRouter> PrepareAsync()
    {
        // If another datacenter creates the keyspace at the same time, this one can open it and write to it only a moment later.
        for (var started = time.GetTimestamp(); time.GetElapsedTime(started) < PrepareTimeout; await Task.Delay(RetryInterval, time))
        {
            if ((await TryOpenAsync(CancellationToken.None) ?? await TryCreateAsync()) is not { } opened)
            {
                continue;
            }

            RequireOneBucket(opened.DefaultKeyspace);

            // A restore loads only into an empty keyspace.
            opened.DefaultKeyspace.RequireOpen();
            if (await TryLeaveRevisionZeroAsync(opened))
            {
                return _prepared = opened;
            }
        }

        throw NotReady();
    }

    private async ValueTask<StoreRouter?> TryOpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (StoreRouter)await store.OpenKeyspaceAsync(name, cancellationToken);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.KeyspaceNotFound)
        {
            return null;
        }
    }

    private async Task<StoreRouter?> TryCreateAsync()
    {
        try
        {
            var spec = new KeyspaceWish(name) { Buckets = 1, Expected = Epoch.None, Policy = Policy };
            await store.ExecuteAsync(new PutKeyspaceRequest(spec), InternalPrincipal.Context, CancellationToken.None);
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.PreconditionFailed or ErrorCode.OutcomeUnknown)
        {
            // Another datacenter was first, or the change may have taken effect. Opening the keyspace shows whether it exists.
        }

        return await TryOpenAsync(CancellationToken.None);
    }

    private void RequireOneBucket(KeyspaceRouter router)
    {
        if (router.Map.Slots.BucketCount.Value is not 1 and var count)
        {
            throw Unsuitable(string.Create(CultureInfo.InvariantCulture, $"has {count} buckets, but one revision for all keys needs exactly one. Delete it"));
        }
    }

    private static async Task<bool> TryLeaveRevisionZeroAsync(StoreRouter opened)
    {
        var context = new RequestContext(PrepareTimeout, InternalPrincipal.Store);

        // Revisions never decrease, so the nearest replica is enough. A datacenter can then serve local reads after a restart without a majority.
        if (await ReadRevisionAsync(opened, ReadConsistency.Eventual, context, CancellationToken.None) != Revision.None)
        {
            return true;
        }

        var put = Transaction.Of(Operation.Put(Marker, ReadOnlyMemory<byte>.Empty), Guard.NotExists(Marker));
        var (_, _, written) = await opened.WriteAsync(put, default, context, CancellationToken.None);
        return written.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed;
    }

    private StoreException NotReady() =>
        new(ErrorCode.Unavailable, $"The keyspace {name} is not ready yet. It needs a majority of the datacenters, and free space.", isTransient: true);

    private StoreException Unsuitable(string reason) => new(ErrorCode.KeyspaceDiffers, $"The keyspace {name} {reason}, or serve another keyspace.");
}
