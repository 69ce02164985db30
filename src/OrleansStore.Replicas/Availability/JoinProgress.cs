namespace OrleansStore.Service.Availability;

/// <summary>The progress of a datacenter that is joining a store.</summary>
/// <param name="Settled">Buckets whose replica here votes, in a configuration that is stored as final.</param>
/// <param name="Total">Buckets that have a replica here.</param>
public sealed record JoinProgress(int Settled, int Total)
{
    /// <summary>Whether all replicas have joined.</summary>
    public bool IsComplete => Settled == Total;
}
