using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>Three datacenters in virtual time with a keyspace of one bucket, as the etcd and Consul fronts use it.</summary>
internal sealed class OneBucketStore : IDisposable
{
    public const string Name = "one";

    public OneBucketStore(KeyspacePolicy? policy = null) =>
        KeyspaceCalls.Put(Datacenters, 1, new KeyspaceWish(Name) { Buckets = 1, Policy = policy ?? new() });

    public VirtualCluster Datacenters { get; } = new(new() { Seed = 31, BucketCount = 2 });

    public static KeyRange Prefix(string prefix) => KeyRange.Of(NamespaceId.Default, Encoding.UTF8.GetBytes(prefix));

    public Revision Put(string key, string value = "v") => KeyspaceCalls.Write(Datacenters, 1, Name, key, value).Revision;

    public Revision Commit(IEnumerable<Operation> steps)
    {
        var result = KeyspaceCalls.Commit(Datacenters, 1, Name, new Transaction([], [.. steps]));
        Assert.Equal(WriteStatus.Applied, result.Status);
        return result.Revision;
    }

    public T Execute<T>(StoreRequest<T> request, int datacenter = 2, string keyspace = Name) =>
        KeyspaceCalls.In(Datacenters, datacenter, keyspace, (store, context) => store.ExecuteAsync(request, context, CancellationToken.None));

    /// <summary>Starts a request without waiting for it.</summary>
    public Task<T> Start<T>(StoreRequest<T> request, CancellationToken cancellationToken = default) =>
        Start(2, (store, context) => store.ExecuteAsync(request, context, cancellationToken).AsTask());

    /// <summary>Starts a watch, and returns the growing list of its events as soon as it has the first.</summary>
    public List<WatchEvent> Watch(WatchRequest request, int datacenter = 2)
    {
        List<WatchEvent> events = [];
        var running = Start(datacenter, async (store, context) =>
        {
            await foreach (var next in store.WatchAsync(request, context, CancellationToken.None))
            {
                events.Add(next);
            }

            return true;
        });
        RunUntil(() => events.Count > 0 || running.IsCompleted);
        return running.Exception is { InnerException: { } failure } ? throw failure : events;
    }

    public T Await<T>(Task<T> task)
    {
        RunUntil(() => task.IsCompleted);
        return task.GetAwaiter().GetResult();
    }

    public void RunUntil(Func<bool> condition) => WatchScenario.RunUntil(Datacenters, condition);

    public void RunFor(double seconds) => Datacenters.World.RunFor(TimeSpan.FromSeconds(seconds));

    public void Dispose() => Datacenters.Dispose();

    private Task<T> Start<T>(int datacenter, Func<IStoreService, RequestContext, Task<T>> call) => Task.Factory.StartNew(
        async () => await call(await Datacenters[datacenter].Store.OpenKeyspaceAsync(Name, default), VirtualCluster.Context(TimeSpan.FromSeconds(5))),
        CancellationToken.None,
        TaskCreationOptions.DenyChildAttach,
        Datacenters.ProcessOf(datacenter).Scheduler).Unwrap();
}
