namespace OrleansStore.Contract;

/// <summary>The silos of the topology, including those that do not respond.</summary>
/// <param name="Silos">The silos. Processes that share a database count as one.</param>
internal sealed record SiloTopologyAnswer(IReadOnlyList<SiloTopologyEntry> Silos);

/// <summary>A silo, its share of the replicas, and the progress of its moves.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Name">Its name.</param>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="State"><c>active</c>, <c>joining</c>, <c>draining</c>, <c>absent</c> or <c>lost</c>.</param>
/// <param name="Reachable">Whether it responds. If it does not, its leaders, bytes and requests are unknown, and are 0.</param>
/// <param name="Replicas">How many replicas it has.</param>
/// <param name="Leaders">How many of them lead their bucket.</param>
/// <param name="MovesLeft">How many replicas still have to move to it or from it.</param>
/// <param name="Bytes">The size of its replicas, without the blocks of files.</param>
/// <param name="CapacityBytes">The capacity that decides its share.</param>
/// <param name="FreeBytes">Its free space.</param>
/// <param name="ReceivedBytes">The bytes of the snapshots that it has received since its start.</param>
/// <param name="RequestsPerSecond">The recent load of its replicas.</param>
/// <param name="Address">The address of its gateway, if the topology has it.</param>
/// <param name="WaitsFor">The reason why its moves wait, if they do.</param>
internal sealed record SiloTopologyEntry(
    int Id, string Name, string Datacenter, string State, bool Reachable, int Replicas, int Leaders, int MovesLeft, long Bytes, long CapacityBytes,
    long FreeBytes, long ReceivedBytes, double RequestsPerSecond, string? Address = null, string? WaitsFor = null)
{
    public const string Active = "active";
    public const string Lost = "lost";
}

/// <summary>Whether a silo may be stopped now.</summary>
/// <param name="Silo">Its name.</param>
/// <param name="OkToStop">Whether it may be stopped.</param>
/// <param name="BucketCount">How many buckets would lose their majority.</param>
/// <param name="Buckets">The first 100 of those buckets.</param>
/// <param name="Obstacles">The reasons against stopping.</param>
internal sealed record SiloStopAnswer(string Silo, bool OkToStop, int BucketCount, IReadOnlyList<ulong> Buckets, IReadOnlyList<ObstacleEntry> Obstacles);
