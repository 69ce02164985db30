namespace OrleansStore;

/// <summary>The size of a keyspace, not counting replication.</summary>
/// <param name="Bytes">The bytes of keys, values and per-record overhead. A quota applies to this number.</param>
/// <param name="Records">The user's records. The store's own records, such as those of locks and leases, count neither here nor in the bytes.</param>
public readonly record struct KeyspaceUsage(long Bytes, long Records);
