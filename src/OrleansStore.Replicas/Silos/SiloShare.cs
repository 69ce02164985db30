using System.Numerics;
using OrleansStore.Placement;
using OrleansStore.Storage.Space;

namespace OrleansStore.Service.Silos;

/// <summary>The replicas that a plan gives to one silo. Each vector has a size and a load, as parts of the datacenter's totals.</summary>
/// <param name="silo">The silo.</param>
/// <param name="load">Its report; null if it has not answered.</param>
internal sealed class SiloShare(StoreSilo silo, SiloLoad? load)
{
    // A silo receives four large buckets at a time, or up to sixteen times as many small ones.
    private const int MaxCopies = 4;
    private const double LargeBytes = 16 << 20;
    private const double SmallestCopy = 1.0 / 16;

    private double _copies;
    private long _incomingStoredBytes;
    private long _incomingBytes;

    public StoreSilo Silo => silo;

    public SiloLoad? Load => load;

    public List<PlannedReplica> Replicas { get; } = [];

    /// <summary>Its part of the datacenter's capacity. Keys are hashed, so its fair part of the load is the same.</summary>
    public float Fair { get; set; } = 1;

    /// <summary>What it holds, as a multiple of <see cref="Fair"/>.</summary>
    public Vector2 Ratio => Held / Fair;

    public bool CanReceive => silo.IsServing && load is { IsJoining: false };

    /// <summary>Whether it may take the buckets of a full silo. A join reads buckets to count blocks, so it may be waiting for those very moves.</summary>
    public bool CanRelieve => CanReceive || (silo.IsServing && load is { IsJoinOverdue: true });

    public bool HasFreeSlot => _copies < MaxCopies;

    /// <inheritdoc cref="SiloStatus.WaitsFor"/>
    public string? WaitsFor { get; set; }

    /// <summary>The space that it must free to be clear of its reserve, beyond that of the replicas that are leaving already.</summary>
    public double MissingBytes => load is null ? 0 : SpaceLevels.Moves(load.ReserveBytes) - load.AvailableBytes - LeavingBytes;

    /// <summary>The size on disk of the replicas that it still has, but that are assigned to a sibling.</summary>
    public long LeavingBytes { get; set; }

    private Vector2 Held { get; set; }

    /// <summary>A copy needs twice its size while it is converted to tables.</summary>
    public bool HasRoomFor(PlannedReplica replica) => 2 * (_incomingBytes + replica.Bytes) < load?.FreeBytes;

    /// <summary>Whether it has room for a copy, and would not have to give up buckets afterwards.</summary>
    public bool CanKeep(PlannedReplica replica) => HasRoomFor(replica)
        && load!.FreeBytes + load.ReserveBytes - _incomingStoredBytes - replica.StoredBytes
            > SpaceLevels.Moves(Math.Max(load.ReserveBytes, SpaceLevels.ToRewrite(replica.StoredBytes)));

    /// <summary>Returns how much its term in the sum of squares grows if it gets this much more.</summary>
    public Vector2 CostOf(Vector2 change) => ((2 * Held) + change) * change / Fair;

    /// <summary>Returns how far its size and load would be from the fair ones if it held these replicas instead.</summary>
    public Vector2 DeviationWith(IEnumerable<PlannedReplica> replicas) =>
        Vector2.Abs((replicas.Aggregate(Vector2.Zero, static (sum, each) => sum + each.Weight) / Fair) - Vector2.One);

    public void Add(PlannedReplica replica)
    {
        Replicas.Add(replica);
        Held += replica.Weight;

        // A copy that cannot proceed must not hold up the others.
        if (replica is { IsArriving: true, IsStuck: false })
        {
            _copies += Math.Clamp(replica.Bytes / LargeBytes, SmallestCopy, 1);
            _incomingBytes += replica.Bytes;
            _incomingStoredBytes += replica.StoredBytes;
        }
    }

    public void Remove(PlannedReplica replica)
    {
        Replicas.Remove(replica);
        Held -= replica.Weight;
        LeavingBytes += replica.IsArriving ? 0 : replica.StoredBytes;
    }
}
