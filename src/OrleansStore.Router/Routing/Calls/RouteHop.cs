namespace OrleansStore.Service.Routing.Calls;

/// <summary>The route of the next attempt of a request.</summary>
/// <param name="Target">The datacenter of the replica.</param>
/// <param name="Relay">The relaying datacenter; <see cref="DatacenterId.None"/> if the target is reached directly.</param>
/// <param name="IsKnownLeader">Whether the target is presumed to be the leader, or the request needs no leader.</param>
internal readonly record struct RouteHop(DatacenterId Target, DatacenterId Relay, bool IsKnownLeader)
{
    /// <summary>Whether the target is the replica of this datacenter, which is asked to serve a linearizable read even as a follower.</summary>
    public bool IsNearby { get; init; }
}
