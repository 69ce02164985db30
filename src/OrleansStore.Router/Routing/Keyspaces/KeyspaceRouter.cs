using System.Runtime.CompilerServices;
using System.Security.Claims;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Deletions;
using OrleansStore.Service.Routing.Indexes;
using OrleansStore.Service.Routing.Jobs;
using OrleansStore.Service.Routing.Leases;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Scans;
using OrleansStore.Service.Routing.Transactions;
using OrleansStore.Service.Routing.Writes;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>
/// The last stage of the request pipeline for one keyspace. It creates the classes that route each kind of request, and offers them to requests that have
/// been validated, authorized and admitted.
/// </summary>
/// <remarks>
/// <para>The router keeps no data, only leader hints and its sessions. infra/docs/design/requests.md describes its retry rules, and why a reported failure is
/// definite.</para>
/// <para>It does no IO of its own and starts no threads; it runs in the continuations of its ports. Safe for concurrent use.</para>
/// </remarks>
internal sealed class KeyspaceRouter
{
    /// <summary>Creates the router of a keyspace.</summary>
    /// <param name="environment">The ports that all routers share.</param>
    /// <param name="routes">The placement of the keyspace.</param>
    /// <param name="directory">Finds the other keyspaces.</param>
    /// <param name="createService">Creates the <see cref="Service"/>.</param>
    public KeyspaceRouter(RouterEnvironment environment, KeyspaceRoutes routes, KeyspaceDirectory directory, Func<KeyspaceRouter, IStoreService> createService)
    {
        (Environment, Routes, Directory) = (environment, routes, directory);
        Locks = new LockLocator(routes, directory);
        Leases = new LeaseReader(environment, routes);
        Reader = new BucketReader(environment, routes, Leases);
        Statistics = new BucketStatistics(environment, routes, Reader);
        Scanner = new KeyspaceScanner(environment, routes, Reader);
        Watches = new WatchOpener(environment, routes);
        var participants = new ParticipantCaller(environment, routes, directory);
        var formerResults = new FormerResults(participants);
        BucketWriter = new BucketWriter(environment, routes, formerResults);
        Quotas = new QuotaKeeper(environment, routes, Statistics, new CallerFollower(environment, routes, Reader));

        Decisions = new DecisionSender(environment, participants);
        var transactions = new TransactionCoordinator(environment, participants, Decisions, formerResults);
        Writer = new KeyspaceWriter(environment, routes, Quotas, BucketWriter, transactions, formerResults);
        Deleter = new PrefixDeleter(environment, routes, directory, Locks, transactions);
        Indexes = new KeyspaceIndexes(environment, routes, Reader, Scanner, BucketWriter, Deleter);
        var queueClock = new QueueClock(environment, routes, key => ReadBucketTimeAsync(key, CancellationToken.None));
        Queues = new KeyspaceQueues(environment, routes, Reader, Scanner, queueClock, () => Service!);
        (QueueNames, QueueWatches) = (new QueueRegistry(Queues), new QueueWatches(Queues));

        Endpoints = new EndpointRegistry(environment, routes, Reader, BucketWriter);
        Reporter = new StatusReporter(environment, routes);
        Detacher = new KeyspaceDetacher(environment, routes, BucketWriter, Statistics, Reporter);
        Service = createService(this);
    }

    public RouterEnvironment Environment { get; }

    public KeyspaceRoutes Routes { get; }

    public KeyspaceDirectory Directory { get; }

    /// <summary>The entrance of this keyspace. Requests to it pass the whole pipeline.</summary>
    public IStoreService Service { get; }

    public BucketReader Reader { get; }

    public KeyspaceScanner Scanner { get; }

    public WatchOpener Watches { get; }

    public BucketStatistics Statistics { get; }

    public KeyspaceWriter Writer { get; }

    public BucketWriter BucketWriter { get; }

    public DecisionSender Decisions { get; }

    public PrefixDeleter Deleter { get; }

    public KeyspaceIndexes Indexes { get; }

    public RecentSchemas Schemas { get; } = new();

    public KeyspaceQueues Queues { get; }

    public QueueRegistry QueueNames { get; }

    public QueueWatches QueueWatches { get; }

    public LockLocator Locks { get; }

    public LeaseReader Leases { get; }

    public QuotaKeeper Quotas { get; }

    public EndpointRegistry Endpoints { get; }

    public StatusReporter Reporter { get; }

    public KeyspaceDetacher Detacher { get; }

    public string Datacenter => Environment.Datacenter;

    /// <inheritdoc cref="RouterEnvironment.Status"/>
    public IStoreStatusSource Status => Environment.Status;

    /// <inheritdoc cref="RouterEnvironment.Access"/>
    public AccessControl Access => Environment.Access;

    public RouterOptions Options => Environment.Options;

    public RouterMetrics Metrics => Environment.Metrics;

    public MonotonicTime Now => Environment.Now;

    public WallTime Wall => Environment.Wall;

    public TimeProvider Time => Environment.Time;

    /// <inheritdoc cref="KeyspaceRoutes.Map"/>
    public PlacementMap Map => Routes.Map;

    public KeyspaceRules Rules => Routes.Rules;

    /// <summary>Whether this is the router of the default keyspace.</summary>
    public bool IsDefault => Routes.Definition is null;

    /// <summary>Whether this keyspace has not been deleted, as far as this process knows.</summary>
    public bool Exists => Directory.Find(Map.Keyspace) is not null;

    /// <summary>This keyspace, as the checks of access control see it.</summary>
    public CheckedKeyspace CheckedKeyspace => new(
        Routes.Name, IsServedInGrace: Routes.Definition?.Layout is { VoterCount: 1, Synchronous: [var voter] } && voter == Environment.Home);

    public BucketId BucketOf(StoreKey key) => Routes.BucketOf(key);

    public FlowId FlowOf(ClaimsPrincipal principal) =>
        new(Routes.Name, principal is InternalPrincipal { IsBackground: true } ? FlowId.StoreUser : InternalPrincipal.UserIdOf(principal));

    /// <inheritdoc cref="FairGate.EnterAsync"/>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public async ValueTask<Ticket> AdmitAsync((WorkKind Kind, int Cost) work, RequestContext context, CancellationToken cancellationToken)
    {
        var user = context.Principal;
        var ticket = await Environment.Admission.EnterAsync(FlowOf(user), user, work.Kind, work.Cost, context.Timeout, cancellationToken);
        if (ticket.MustYield)
        {
            await Task.Yield();
        }

        return ticket;
    }

    /// <summary>Advances the applied time of a key's bucket to the present, and returns it. It uses up no revision.</summary>
    /// <exception cref="StoreException">The bucket did not answer in time; transient.</exception>
    public async ValueTask<WallTime> ReadBucketTimeAsync(StoreKey key, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var map = Map;
                var bucket = map.BucketOf(key.Namespace, key.Bytes.Span);
                var advanced = await BucketWriter.DeliverAsync(map, bucket, BucketSurvey.Advance, cancellationToken);
                return advanced.Status == WriteStatus.Applied
                    && await Statistics.ReadAsync(map, bucket, ReadConsistency.Linearizable, cancellationToken) is { } survey
                    ? survey.Time
                    : throw new StoreException(ErrorCode.Unavailable, $"Bucket {bucket} did not report its time. Try again.", isTransient: true);
            }
            catch (BucketSplitException)
            {
                // The next plan knows the split.
            }
        }
    }

    /// <summary>Refuses a caller's request for records while this keyspace is being restored.</summary>
    /// <exception cref="StoreException">It is being restored; transient.</exception>
    public void RequireOpen()
    {
        if (Routes.Restore is { } mark)
        {
            throw new StoreException(
                ErrorCode.Unavailable,
                $"The keyspace {Routes.Name} is being restored from the backup {mark.Backup}. Try again when that has ended.",
                isTransient: true);
        }
    }
}
