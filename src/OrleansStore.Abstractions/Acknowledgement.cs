namespace OrleansStore;

/// <summary>Specifies which replicas must store a write before it is acknowledged.</summary>
public enum Acknowledgement
{
    /// <summary>The write is on the disks of a majority of the voters.</summary>
    Quorum = 1,

    /// <summary>The write is on the disks of all voters. A voter that is unreachable or takes more than a second is skipped until it has caught up.</summary>
    AllSynchronous = 2,
}
