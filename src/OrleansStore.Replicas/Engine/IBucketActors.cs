using OrleansStore.Placement;

namespace OrleansStore.Service.Engine;

/// <summary>The engine port for calling the actor that owns a bucket's replica, in any process of this datacenter. Safe for concurrent use.</summary>
internal interface IBucketActors
{
    /// <summary>The longest timeout of a request that is sent to an actor. An actor cannot deactivate while it executes a request.</summary>
    static readonly TimeSpan MaxRequestTimeout = TimeSpan.FromSeconds(4);

    /// <summary>The number of actors that are active in this process.</summary>
    int Count { get; }

    /// <summary>Whether the actors of another silo of this datacenter can be called now.</summary>
    bool CanReach(StoreSilo sibling);

    /// <summary>Sends a request to the actor of a bucket, at most once. Does not throw.</summary>
    /// <param name="sibling">The silo of the replica, or null if the processes share a database.</param>
    /// <param name="bucket">A bucket that has a replica in this datacenter.</param>
    /// <param name="request">An encoded <c>ForwardedRequest</c>.</param>
    /// <returns>An encoded <c>ForwardedReply</c>, or null if the call failed. The request may then have been executed.</returns>
    ValueTask<byte[]?> ExecuteAsync(StoreSilo? sibling, BucketId bucket, byte[] request);

    /// <summary>Ends the actor of a bucket in this process, unless it owns a replica.</summary>
    void Dismiss(BucketId bucket);

    /// <summary>Returns the administration operations of a bucket's actor.</summary>
    /// <param name="sibling">The silo of the replica, or null for this silo or its shared database.</param>
    /// <param name="bucket">A bucket that has a replica in this datacenter.</param>
    IBucketAdministration AdministrationOf(StoreSilo? sibling, BucketId bucket);
}
