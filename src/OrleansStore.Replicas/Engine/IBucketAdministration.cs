namespace OrleansStore.Service.Engine;

/// <summary>The operations of an operator on this datacenter's replica of one bucket.</summary>
/// <remarks>Each wakes the bucket, ends within its timeout, and throws <see cref="StoreException"/> if it fails. Safe for concurrent use.</remarks>
internal interface IBucketAdministration
{
    /// <summary>Returns the status of the replica. It waits for a leader, but does not fail without one.</summary>
    Task<BucketDetails> GetStatusAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Returns when a durable snapshot covers all entries that the replica knew to be committed.</summary>
    Task<BucketDetails> TakeSnapshotAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Returns when the replica in the named datacenter has answered a read as the leader.</summary>
    Task<BucketDetails> TransferLeadershipAsync(string datacenter, TimeSpan timeout, CancellationToken cancellationToken);
}
