using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>The health of a keyspace, as one datacenter sees it.</summary>
/// <param name="Keyspace">The keyspace.</param>
/// <param name="Led">The number of its buckets that this datacenter leads. Hibernating buckets have no leader.</param>
/// <param name="WithoutMajority">The number of its buckets for which this datacenter cannot reach a majority of the voters.</param>
/// <param name="Unreachable">The datacenters that its policy names and this one cannot reach.</param>
public sealed record KeyspaceHealth(KeyspaceStatus Keyspace, int Led, int WithoutMajority, ImmutableArray<string> Unreachable);
