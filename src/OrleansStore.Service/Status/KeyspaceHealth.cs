using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>How a keyspace fares, as one datacenter sees it.</summary>
/// <param name="Keyspace">The keyspace.</param>
/// <param name="Led">How many of its buckets this datacenter leads; those that sleep have no leader.</param>
/// <param name="WithoutMajority">Of how many this datacenter reaches no majority of the voters.</param>
/// <param name="Unreachable">The datacenters that its policy names and this one cannot reach.</param>
public sealed record KeyspaceHealth(KeyspaceStatus Keyspace, int Led, int WithoutMajority, ImmutableArray<string> Unreachable);
