namespace OrleansStore.Datacenters.Identity;

/// <summary>The last restore marker that another datacenter reported.</summary>
/// <param name="Datacenter">The datacenter.</param>
/// <param name="Incarnation">Its incarnation.</param>
/// <param name="Mark">The mark.</param>
internal readonly record struct RememberedMarker(DatacenterId Datacenter, ulong Incarnation, HistoryMark Mark);
