namespace OrleansStore;

/// <summary>What a keyspace holds, in one copy.</summary>
/// <param name="Bytes">Keys, values and what the store keeps beside each: what a quota counts.</param>
/// <param name="Records">The records, those of locks and leases included.</param>
public readonly record struct KeyspaceUsage(long Bytes, long Records);
