namespace OrleansStore.Service.Paging;

/// <summary>The last log indexes that one silo has in the buckets of a keyspace.</summary>
/// <param name="Replica">The incarnation of the silo.</param>
/// <param name="Ends">The indexes by bucket number; null if one is unknown.</param>
internal sealed record LogEndReport(ReplicaId Replica, LogIndex?[] Ends);
