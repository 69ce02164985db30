namespace OrleansStore.Orleans.Clustering;

/// <summary>The stored form of a membership entry, with the table version that wrote it.</summary>
internal sealed record SiloRecord(
    int TableVersion,
    string Address,
    SiloStatus Status,
    int ProxyPort,
    string? HostName,
    string? SiloName,
    string? RoleName,
    int UpdateZone,
    int FaultZone,
    DateTime StartTime,
    DateTime AliveTime,
    SiloRecord.Suspicion[]? Suspicions)
{
    public static SiloRecord From(MembershipEntry entry, int tableVersion) => new(
        tableVersion,
        entry.SiloAddress.ToParsableString(),
        entry.Status,
        entry.ProxyPort,
        entry.HostName,
        entry.SiloName,
        entry.RoleName,
        entry.UpdateZone,
        entry.FaultZone,
        entry.StartTime,
        entry.IAmAliveTime,
        entry.SuspectTimes?.Select(static vote => new Suspicion(vote.Item1.ToParsableString(), vote.Item2)).ToArray());

    public MembershipEntry ToEntry() => new()
    {
        SiloAddress = SiloAddress.FromParsableString(Address),
        Status = Status,
        ProxyPort = ProxyPort,
        HostName = HostName!,
        SiloName = SiloName!,
        RoleName = RoleName,
        UpdateZone = UpdateZone,
        FaultZone = FaultZone,
        StartTime = StartTime,
        IAmAliveTime = AliveTime,
        SuspectTimes = Suspicions?.Select(static vote => Tuple.Create(SiloAddress.FromParsableString(vote.By), vote.Time)).ToList(),
    };

    /// <summary>The vote of another silo that this one is dead.</summary>
    internal sealed record Suspicion(string By, DateTime Time);
}
