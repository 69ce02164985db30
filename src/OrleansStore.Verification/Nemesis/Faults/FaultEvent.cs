namespace OrleansStore.Verification.Nemesis.Faults;

/// <summary>One fault of a schedule. Immutable.</summary>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Start">The start time, relative to the start of the run. It is delayed if the cluster has not recovered from the previous fault.</param>
/// <param name="Duration">How long it lasts.</param>
/// <param name="Victim">The zero-based index of the affected datacenter. Ignored for kinds that affect all datacenters.</param>
/// <param name="Peer">For <see cref="FaultKind.Pair"/>, the index of the datacenter at the other end. Otherwise equal to <paramref name="Victim"/>.</param>
/// <param name="IsInbound">For <see cref="FaultKind.OneWay"/>: true blocks the victim's inbound traffic, false its outbound traffic.</param>
public sealed record FaultEvent(FaultKind Kind, TimeSpan Start, TimeSpan Duration, int Victim, int Peer, bool IsInbound)
{
    /// <summary>Whether no datacenter can be expected to serve.</summary>
    public bool StrikesAll => Kind is FaultKind.AllKilled or FaultKind.MemoryFull;

    /// <summary>Returns whether a datacenter must keep serving its clients, because it is running and can reach a majority.</summary>
    /// <param name="datacenter">The zero-based index of the datacenter.</param>
    public bool Spares(int datacenter) =>
        Kind is FaultKind.Pair or FaultKind.SlowClients or FaultKind.Relocate or FaultKind.Flip || IsOfOneSilo(Kind) || (!StrikesAll && datacenter != Victim);

    /// <summary>Returns whether a kind affects one silo, so that the other silos of its datacenter keep serving.</summary>
    internal static bool IsOfOneSilo(FaultKind kind) => kind is FaultKind.KillSilo or FaultKind.WipeSilo or FaultKind.AddSilo or FaultKind.RemoveSilo;
}
