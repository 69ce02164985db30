namespace OrleansStore.Grains.Clustering;

/// <summary>One silo's copy of the membership table.</summary>
/// <param name="Owner">The silo.</param>
/// <param name="Version">A Lamport clock, which rises with every change of a status or a vote.</param>
/// <param name="Rows">The rows, which must not be modified.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.membership")]
internal sealed record MembershipCopy([property: Id(0)] SiloAddress Owner, [property: Id(1)] int Version, [property: Id(2)] MembershipEntry[] Rows)
{
    public IEnumerable<SiloAddress> Active => Rows.Where(static row => row.Status == SiloStatus.Active).Select(static row => row.SiloAddress);

    public SiloStatus StatusOf(SiloAddress silo) => Array.Find(Rows, row => row.SiloAddress.Equals(silo))?.Status ?? SiloStatus.None;

    /// <summary>Returns this copy with the news of another. A status only advances, so silos that merge each other's copies come to the same rows.</summary>
    public MembershipCopy Merge(MembershipCopy other)
    {
        // After a partition, each side has declared the other dead. Only the smaller side accepts its verdict, so that the larger one keeps running.
        var isEvicted = other.StatusOf(Owner) == SiloStatus.Dead;
        if (StatusOf(other.Owner) == SiloStatus.Dead && !(isEvicted && other.Outranks(this)))
        {
            return this;
        }

        var news = other.Rows.Where(row => !isEvicted || row.SiloAddress.Equals(Owner));
        var rows = Rows.Concat(news).GroupBy(static row => row.SiloAddress).Select(MergeRow).ToArray();

        // Only one process listens at an endpoint. Generations cannot say which, because they come from a clock that may have been set back.
        SiloAddress[] running = Owner.Endpoint.Equals(other.Owner.Endpoint) ? [Owner] : [Owner, other.Owner];
        foreach (var restarted in rows.ExceptBy(running, static row => row.SiloAddress)
            .Where(row => Array.Exists(running, silo => silo.Endpoint.Equals(row.SiloAddress.Endpoint))))
        {
            restarted.Status = SiloStatus.Dead;
        }

        var isChanged = !rows.Select(ProgressOf).SequenceEqual(Rows.Select(ProgressOf));
        return new MembershipCopy(Owner, Math.Max(isChanged ? Version + 1 : Version, other.Version), rows);
    }

    /// <summary>Copies a row, because Orleans modifies the rows that it has read or written.</summary>
    public static MembershipEntry CopyOf(MembershipEntry row) => new()
    {
        SiloAddress = row.SiloAddress,
        Status = row.Status,
        SuspectTimes = [.. row.SuspectTimes ?? []],
        ProxyPort = row.ProxyPort,
        HostName = row.HostName,
        SiloName = row.SiloName,
        RoleName = row.RoleName,
        StartTime = row.StartTime,
        IAmAliveTime = row.IAmAliveTime,
    };

    // Concurrent votes are not added up: Orleans stops a silo that finds enough votes in a row that is not dead. A vote that is dropped is cast again.
    private static MembershipEntry MergeRow(IEnumerable<MembershipEntry> versions)
    {
        var row = CopyOf(versions.MaxBy(ProgressOf)!);
        row.IAmAliveTime = versions.Max(static version => version.IAmAliveTime);
        return row;
    }

    private static (SiloStatus Status, DateTime? LastVote) ProgressOf(MembershipEntry row) =>
        (row.Status, row.SuspectTimes?.Max(static vote => (DateTime?)vote.Item2));

    // All silos of a side compute the same rank for it.
    private bool Outranks(MembershipCopy other) => (Active.Count(), Active.Min()).CompareTo((other.Active.Count(), other.Active.Min())) > 0;
}
