namespace OrleansStore.Service.Availability;

/// <summary>The log position of one replica, as its datacenter reports it to the others.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Votes">Whether it votes, in a configuration that is stored as final.</param>
/// <param name="Last">The last entry of its durable log. The answer to a backup also counts the entries that are being written.</param>
/// <param name="Commit">The last entry that it knows to be committed; at most <paramref name="Last"/>.</param>
public readonly record struct ReplicaPosition(BucketId Bucket, bool Votes, LogIndex Last, LogIndex Commit)
{
    /// <summary>
    /// Set only after a topology change: the voters in the replica's applied configuration, one bit each. It is 0 if the replica does not vote or its log holds
    /// a later membership change.
    /// </summary>
    public ulong Voters { get; init; }

    /// <summary>Set only after a topology change: whether the group has exactly the members that the sender's topology assigns.</summary>
    public bool IsSettled { get; init; }
}
