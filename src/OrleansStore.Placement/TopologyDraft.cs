using System.Collections.Immutable;

namespace OrleansStore.Placement;

/// <summary>A requested topology that has not been validated yet.</summary>
public sealed record TopologyDraft
{
    /// <summary>The datacenters, in any order: 1 to <see cref="Topology.MaxDatacenters"/>.</summary>
    public required ImmutableArray<Datacenter> Datacenters { get; init; }

    /// <summary>
    /// How many datacenters hold each bucket, in [1, <see cref="Topology.MaxReplicationFactor"/>]. If it exceeds the number of datacenters, each holds every
    /// bucket, and datacenters that join later receive replicas until the factor is reached.
    /// </summary>
    public int ReplicationFactor { get; init; } = 3;

    /// <summary>
    /// A power of two in [<see cref="Placement.BucketCount.Min"/>, <see cref="Placement.BucketCount.Max"/>]. Fixed when the store is created.
    /// </summary>
    public int BucketCount { get; init; } = Placement.BucketCount.Default.Value;

    /// <summary>Whether the default keyspace starts with one bucket and grows. Fixed when the store is created.</summary>
    internal bool DefaultGrows { get; init; }

    /// <summary>The datacenter that is to be primary of every bucket; <see cref="DatacenterId.None"/>: the ring spreads the primaries by weight.</summary>
    public DatacenterId PrimaryDatacenter { get; init; }

    /// <summary>A datacenter and the successor that takes over its roles in keyspace policies, or null for none.</summary>
    public (DatacenterId Old, DatacenterId Successor)? Succession { get; init; }
}
