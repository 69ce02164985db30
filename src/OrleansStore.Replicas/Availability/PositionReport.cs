namespace OrleansStore.Service.Availability;

/// <summary>The log positions of all replicas of a datacenter at one moment. Immutable.</summary>
public sealed class PositionReport
{
    private readonly Dictionary<BucketId, ReplicaPosition> _positions = [];

    /// <summary>Creates a report.</summary>
    /// <param name="isJoining">Whether the datacenter is joining. If so, a replica that is not listed does not vote yet.</param>
    /// <param name="positions">The positions of the non-empty replicas.</param>
    public PositionReport(bool isJoining, IEnumerable<ReplicaPosition> positions)
    {
        ArgumentNullException.ThrowIfNull(positions);
        IsJoining = isJoining;
        foreach (var position in positions)
        {
            _positions[position.Bucket] = position;
        }
    }

    /// <summary>The topology epoch of the datacenter; <see cref="Epoch.None"/> if it is unknown.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>Whether the datacenter is joining.</summary>
    public bool IsJoining { get; }

    /// <summary>The positions of the non-empty replicas, ordered by bucket.</summary>
    public IEnumerable<ReplicaPosition> Positions => _positions.Values.OrderBy(static position => position.Bucket);

    /// <summary>The position of a replica. A replica that was never written has the position of an empty log.</summary>
    public ReplicaPosition this[BucketId bucket] =>
        _positions.TryGetValue(bucket, out var position) ? position : new ReplicaPosition(bucket, !IsJoining, LogIndex.None, LogIndex.None);
}
