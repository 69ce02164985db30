using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The parts of a keyspace's router that queues use. infra/docs/design/jobs.md describes their protocol. Safe for concurrent use.</summary>
internal sealed class KeyspaceQueues(
    RouterEnvironment environment, KeyspaceRoutes routes, BucketReader reader, KeyspaceScanner scanner, QueueClock clock, Func<IStoreService> service)
{
    private int _sequence;
    private int _jobs;

    /// <summary>The context of the work that is done for no single caller.</summary>
    public static RequestContext Background { get; } = new(TimeSpan.FromSeconds(5), InternalPrincipal.Store);

    public RouterEnvironment Environment => environment;

    public KeyspaceRoutes Routes => routes;

    public BucketReader Reader => reader;

    public KeyspaceScanner Scanner => scanner;

    public IStoreService Service => service();

    public QueueClock Clock { get; } = clock;

    /// <summary>Returns the start of unused keys. They sort after those that clients or this process have made for that millisecond.</summary>
    public string CreateKeyStart(WallTime time) => QueueKeys.KeyStartOf(
        QueueKeys.ToDate(time).AddTicks(TimeSpan.TicksPerMillisecond - 1), $"s{Interlocked.Increment(ref _sequence):x8}{environment.Random.NextUInt64():x16}");

    /// <summary>Returns a key that has never been used.</summary>
    public StoreKey CreateKey(byte[] state, WallTime time, string token) => QueueKeys.JobAt(state, CreateKeyStart(time), token);

    public string CreateToken()
    {
        // The first number is drawn only when it is needed, so that a keyspace without queues leaves the random source alone.
        Interlocked.CompareExchange(ref _jobs, (int)environment.Random.NextUInt64(), 0);
        return QueueKeys.CreateToken(Interlocked.Increment(ref _jobs), $"{environment.Random.NextUInt64():x16}{environment.Random.NextUInt64():x16}");
    }
}
