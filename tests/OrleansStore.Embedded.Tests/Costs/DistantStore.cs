using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>Three distant datacenters with 64 buckets and spread leaders, in which six callers keep putting records.</summary>
internal sealed class DistantStore : IDisposable
{
    /// <summary>A keyspace with one bucket, as etcd and Consul use.</summary>
    public const string OneBucket = "one";

    /// <summary>A growing keyspace that uses one bucket.</summary>
    public const string Growing = "growing";

    public static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(150);

    private readonly Fronts[] _fronts;
    private readonly Task[] _puts;
    private int _callers;

    public DistantStore()
    {
        // The table counts round trips, so the window of TCP must not limit the bandwidth.
        Cluster.Network.WindowBytes = 64 << 20;
        Cluster.PutKeyspace(new KeyspaceWish(OneBucket) { Buckets = 1 });
        Cluster.PutKeyspace(new KeyspaceWish(Growing));
        Cluster.AwaitDisks();
        _fronts = [.. Cluster.Numbers.Select(at =>
            Cluster.Run(at, () => Task.FromResult(new Fronts(Cluster[at].Store, Cluster.ProcessOf(at), Cluster.LogOf(at)))))];
        Array.ForEach(_fronts, static fronts => fronts.PrepareRoutes());
        Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        _puts = [.. Enumerable.Range(0, 6).Select(number => Start(1 + (number % 3), PutForEverAsync).Work)];
    }

    public VirtualCluster Cluster { get; } = new(new() { Latency = RoundTrip / 2, BucketCount = 64, Blocks = new() });

    /// <summary>Runs one caller to its end, and returns its round trips.</summary>
    public double Run(int datacenter, Func<Caller, Task> run) => Run([datacenter], run)[0];

    /// <summary>Lets callers prepare, starts them within one round trip, and returns the round trips of each.</summary>
    public double[] Run(IEnumerable<int> datacenters, Func<Caller, Task> run)
    {
        var callers = datacenters.Select(datacenter => Start(datacenter, run)).ToList();
        callers.ForEach(each => Cluster.RunUntil(() => each.Caller.IsPrepared || each.Work.IsCompleted));
        foreach (var (caller, _) in callers)
        {
            Cluster.World.RunFor(RoundTrip / callers.Count);
            caller.Release();
        }

        callers.ForEach(each => Cluster.RunUntil(() => each.Work.IsCompleted));
        Assert.All(_puts, static puts => Assert.Null(puts.Exception));
        return [.. callers.Select(each => Cluster.Finish(each.Work))];
    }

    public void Dispose()
    {
        Cluster.Dispose();
        Array.ForEach(_fronts, static fronts => fronts.Dispose());
    }

    private static async Task PutForEverAsync(Caller caller)
    {
        for (var i = 0; ; i++)
        {
            await caller.CommitAsync(Transaction.Of(Operation.Put(caller.Key(i % 200), default)));
        }
    }

    private (Caller Caller, Task<double> Work) Start(int datacenter, Func<Caller, Task> run)
    {
        var caller = new Caller(Cluster, datacenter, _fronts[datacenter - 1], $"c{++_callers}");
        return (caller, Cluster.Begin(datacenter, MeasureAsync));

        async Task<double> MeasureAsync()
        {
            await run(caller);
            return (Cluster.Now - caller.Started) / RoundTrip;
        }
    }
}
