using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Splits;

/// <summary>The parts of a silo that splits use.</summary>
internal sealed record SplitServices(
    HostTable Hosts, LoadHolds Holds, SiloTopology Topology, SiloStorage Storage, SnapshotSaver Saver, TableThreads Threads, WorkGroup Work, SiloClock Clock)
{
    /// <summary>Runs a function in a turn of a replica. Returns the default value if the replica cannot be loaded, or the turn fails.</summary>
    public async Task<T?> VisitAsync<T>(BucketId bucket, Func<BucketReplica, T> visit)
    {
        if (Hosts.GetOrAdd(bucket) is not { } host)
        {
            return default;
        }

        var done = new TaskCompletionSource<T?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stopping = Work.Stopping.UnsafeRegister((_, token) => done.TrySetCanceled(token), null);
        host.Post(new HostInput.Visit(replica =>
        {
            T? result = default;
            try
            {
                result = replica is null ? default : visit(replica);
            }
            finally
            {
                done.TrySetResult(result);
            }
        }));
        return await done.Task;
    }

    public Task DelayAsync(TimeSpan time) => Task.Delay(time, Clock.Time, Work.Stopping);
}
