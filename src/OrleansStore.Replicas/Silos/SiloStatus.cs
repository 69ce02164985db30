namespace OrleansStore.Service.Silos;

/// <summary>A silo as operators see it. Its state is <c>active</c>, <c>joining</c>, <c>draining</c>, <c>absent</c> or <c>lost</c>.</summary>
internal sealed record SiloStatus(SiloId Id, string Name, string Datacenter, string State, bool IsReachable)
{
    public string? Address { get; init; }

    /// <summary>The replicas that it has, also if they are leaving. Those that are being copied or repaired do not count.</summary>
    public int Replicas { get; init; }

    /// <summary>The buckets that it leads, or led when they went to sleep.</summary>
    public int Leaders { get; init; }

    /// <summary>The replicas that still have to arrive or leave.</summary>
    public int MovesLeft { get; init; }

    /// <summary>The size of its records, without history.</summary>
    public long Bytes { get; init; }

    public long CapacityBytes { get; init; }

    public long FreeBytes { get; init; }

    /// <summary>The bytes of snapshots that it has received since its start.</summary>
    public long ReceivedBytes { get; init; }

    /// <inheritdoc cref="ReplicaLoad.Rate"/>
    public double RequestsPerSecond { get; init; }

    /// <summary>A sentence that says why its moves do not proceed; null if nothing holds them up.</summary>
    public string? WaitsFor { get; init; }
}
