namespace OrleansStore;

/// <summary>What a write waits for before it is answered.</summary>
public enum Acknowledgement
{
    /// <summary>It is on the disks of a majority of the voters.</summary>
    Quorum = 1,

    /// <summary>It is on the disks of all voters. One that cannot be reached, or takes more than a second, is left out until it has caught up.</summary>
    AllSynchronous = 2,
}
