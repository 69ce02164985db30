namespace OrleansStore.Contract;

/// <summary>The silos of the store that have responded.</summary>
/// <param name="Datacenter">The datacenter that collected the reports.</param>
/// <param name="BoundsMs">The longest duration of each element of <c>reads</c> and <c>writes</c>. The last element also counts all longer requests.</param>
/// <param name="Silos">The silos, by datacenter and name.</param>
internal sealed record SilosAnswer(string Datacenter, IReadOnlyList<double> BoundsMs, IReadOnlyList<SiloEntry> Silos);

/// <summary>The health and the traffic of one process, as it reports them itself.</summary>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Silo">Its name in that datacenter.</param>
/// <param name="UptimeMs">The time since its start, which its counts cover.</param>
/// <param name="Ready">Whether it is ready for requests.</param>
/// <param name="Reasons">Warnings, and the reasons why it is not ready.</param>
/// <param name="Links">The links of its datacenter.</param>
/// <param name="Reads">How many reads and scans of records and files it has served, by duration.</param>
/// <param name="Writes">How many writes of records and files it has served, by duration.</param>
/// <param name="Failed">How many of those requests failed because of the store. A missing key or a failed condition does not count.</param>
internal sealed record SiloEntry(
    string Datacenter, string Silo, long UptimeMs, bool Ready, IReadOnlyList<ReasonEntry> Reasons, IReadOnlyList<SiloLinkEntry> Links,
    IReadOnlyList<long> Reads, IReadOnlyList<long> Writes, long Failed);

/// <summary>A link to another datacenter, as a silo sees it.</summary>
/// <param name="Peer">The name of the other datacenter.</param>
/// <param name="State"><c>up</c>, <c>down</c> or <c>refused</c>.</param>
/// <param name="Reason">Why the link is not up, or null if it is up.</param>
/// <param name="RoundTripMs">The round-trip time, or null if it was not measured.</param>
internal sealed record SiloLinkEntry(string Peer, string State, string? Reason, double? RoundTripMs);
