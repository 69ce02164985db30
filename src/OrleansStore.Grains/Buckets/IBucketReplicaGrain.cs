namespace OrleansStore.Grains.Buckets;

/// <summary>The operations on the replica that a <see cref="BucketGrain"/> owns. Only the silos of its cluster call them.</summary>
/// <remarks>
/// Requests and replies are envelopes of bytes in the store's own versioned formats, so a new kind of request needs no method and no Orleans serializer.
/// </remarks>
[Alias("orleansstore.bucket-replica")]
internal interface IBucketReplicaGrain : IGrainWithIntegerKey
{
    /// <summary>Executes a read or a write on the replica.</summary>
    /// <param name="request">An encoded <see cref="Service.Wire.ForwardedRequest"/>.</param>
    /// <returns>An encoded <see cref="Service.Wire.ForwardedReply"/>, or null if there is no reply and the outcome is unknown.</returns>
    [Alias("execute"), ResponseTimeout("00:00:05")]
    ValueTask<byte[]?> ExecuteAsync([Immutable] byte[] request);

    /// <summary>Reports the status of the replica, as an encoded <see cref="AdministrationReply"/>.</summary>
    [Alias("status"), ResponseTimeout("00:01:00")]
    Task<byte[]> GetStatusAsync(TimeSpan timeout);

    /// <summary>Takes a snapshot of the replica. Returns an encoded <see cref="AdministrationReply"/>.</summary>
    [Alias("snapshot"), ResponseTimeout("00:01:00")]
    Task<byte[]> TakeSnapshotAsync(TimeSpan timeout);

    /// <summary>Makes the replica in the named datacenter the leader. Returns an encoded <see cref="AdministrationReply"/>.</summary>
    [Alias("transfer"), ResponseTimeout("00:01:00")]
    Task<byte[]> TransferLeadershipAsync(string datacenter, TimeSpan timeout);
}
