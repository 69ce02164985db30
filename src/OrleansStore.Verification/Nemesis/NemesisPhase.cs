namespace OrleansStore.Verification.Nemesis;

/// <summary>The phases of a run.</summary>
public enum NemesisPhase
{
    /// <summary>Waiting for every datacenter to be ready.</summary>
    Starting = 1,

    /// <summary>Clients run without a rate limit to measure the maximum throughput.</summary>
    Measuring = 2,

    /// <summary>Clients run while faults are injected.</summary>
    Faults = 3,

    /// <summary>All faults are healed, and every client must receive a response.</summary>
    Recovering = 4,

    /// <summary>Every key is read through every datacenter.</summary>
    Reading = 5,

    /// <summary>The history is checked.</summary>
    Checking = 6,

    /// <summary>The keys of the run are deleted, if the cluster outlives the run.</summary>
    Removing = 7,
}
