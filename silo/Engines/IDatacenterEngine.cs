using OrleansStore.Service;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Silo.Engines;

/// <summary>The engine that runs the buckets of one datacenter.</summary>
internal interface IDatacenterEngine : IAsyncDisposable
{
    /// <summary>The name of the datacenter.</summary>
    string Name { get; }

    /// <summary>Whether the engine has failed only because its cluster evicted it, which a new start in this process cures.</summary>
    bool CanRejoin => false;

    /// <summary>The store, through this datacenter.</summary>
    IStoreService Store { get; }

    /// <summary>The activity of the buckets in this process.</summary>
    BucketActivity Activity { get; }

    /// <summary>Completes when the engine has stopped. Fails if the engine cannot continue.</summary>
    Task Completion { get; }

    /// <summary>Stops gracefully: transfers leadership to other datacenters and finishes their pending requests.</summary>
    /// <param name="timeout">How long to wait for requests in flight.</param>
    Task StopAsync(TimeSpan timeout);
}
