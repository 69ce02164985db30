namespace OrleansStore.Storage.Databases;

/// <summary>The outcome of <see cref="IReplicaDatabase.WipeAsync"/>.</summary>
internal enum WipeOutcome
{
    /// <summary>The database is empty.</summary>
    Wiped = 1,

    /// <summary>Nothing has changed: the claim is gone.</summary>
    ClaimLost = 2,

    /// <summary>Nothing has changed: a silo has buckets open.</summary>
    InUse = 3,
}
