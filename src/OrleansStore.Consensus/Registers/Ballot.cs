namespace OrleansStore.Consensus.Registers;

/// <summary>The number of an attempt to choose a value. No two attempts of one epoch share a ballot.</summary>
/// <param name="Round">Higher than every round that the proposer had promised when the attempt began; 0 only for <see cref="None"/>.</param>
/// <param name="Proposer">The datacenter that makes the attempt.</param>
public readonly record struct Ballot(ulong Round, ReplicaId Proposer) : IComparable<Ballot>
{
    /// <summary>No attempt.</summary>
    public static readonly Ballot None;

    /// <summary>Compares rounds, then proposers.</summary>
    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    /// <summary>Compares rounds, then proposers.</summary>
    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;

    /// <summary>Compares rounds, then proposers.</summary>
    public static bool operator <=(Ballot left, Ballot right) => left.CompareTo(right) <= 0;

    /// <summary>Compares rounds, then proposers.</summary>
    public static bool operator >=(Ballot left, Ballot right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public int CompareTo(Ballot other) => Round != other.Round ? Round.CompareTo(other.Round) : Proposer.CompareTo(other.Proposer);

    /// <summary>Round and proposer.</summary>
    public override string ToString() => $"{Round}.{Proposer.Datacenter}";
}
