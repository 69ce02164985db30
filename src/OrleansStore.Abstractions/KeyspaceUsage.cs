namespace OrleansStore;

/// <summary>What a keyspace holds, in one copy.</summary>
/// <param name="Bytes">Keys, values and what the store keeps beside each: what a quota counts.</param>
/// <param name="Records">The user's records. The store's own records, such as those of locks and leases, count neither here nor in the bytes.</param>
public readonly record struct KeyspaceUsage(long Bytes, long Records);
