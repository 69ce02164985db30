using System.Collections.Immutable;

namespace OrleansStore.Placement;

/// <summary>The second level of the placement: the silos of each datacenter, and which of them holds each bucket there. Immutable.</summary>
/// <remarks>A bucket has one entry for each datacenter, so the table cannot express two replicas in one datacenter.</remarks>
/// <param name="All">The silos by ascending number. It is empty until a silo is added; each datacenter then has only its founding silo.</param>
/// <param name="Rows">
/// The silos of a keyspace's buckets in a datacenter. Bucket <c>n</c> has the entry <c>n</c> modulo the row's length. Without a row, the datacenter's first
/// silo holds all buckets.
/// </param>
internal sealed record SiloTable(ImmutableArray<StoreSilo> All, ImmutableDictionary<SiloTable.RowKey, ImmutableArray<SiloId>> Rows)
{
    public static readonly SiloTable Empty = new([], []);

    /// <summary>The silos that last shared the votes on keyspaces, by ascending number. It is recorded from feature level 5 on, and empty before.</summary>
    public ImmutableArray<SiloId> Counted { get; init; } = [];

    public ImmutableArray<SiloId> RowOf(KeyspaceId keyspace, DatacenterId datacenter) =>
        Rows.TryGetValue(new(keyspace, datacenter), out var row) ? row : [All.FirstOrDefault(silo => silo.Datacenter == datacenter)?.Id ?? datacenter];

    public SiloId SiloOf(BucketId bucket, DatacenterId datacenter)
    {
        if (All.IsEmpty)
        {
            return datacenter;
        }

        var row = RowOf(bucket.Keyspace, datacenter);
        return row[(int)(bucket.Number % row.Length)];
    }

    public SiloTable WithRow(KeyspaceId keyspace, DatacenterId datacenter, ImmutableArray<SiloId> row) =>
        All.IsEmpty ? this : this with { Rows = Rows.SetItem(new(keyspace, datacenter), row) };

    /// <summary>Removes a silo that holds nothing. It may still have entries for buckets that the ring places in other datacenters.</summary>
    public SiloTable Without(StoreSilo silo)
    {
        var heir = All.First(each => each.Datacenter == silo.Datacenter && each != silo).Id;
        return this with
        {
            All = All.Remove(silo),
            Rows = Rows.ToImmutableDictionary(static row => row.Key, row => row.Value.Select(id => id == silo.Id ? heir : id).ToImmutableArray()),
        };
    }

    /// <summary>Gives new datacenters their founding silos, and drops what belongs to removed datacenters and keyspaces.</summary>
    public SiloTable Follow(ImmutableArray<Datacenter> datacenters, ImmutableArray<Keyspace> keyspaces)
    {
        if (All.IsEmpty)
        {
            return this;
        }

        var homes = datacenters.Select(static each => each.Id).ToHashSet();
        var spaces = keyspaces.Select(static each => each.Id).Append(KeyspaceId.Default).ToHashSet();
        var founders = datacenters.ExceptBy(All.Select(static silo => silo.Datacenter), static each => each.Id).Select(StoreSilo.FounderOf);
        return this with
        {
            All = [.. All.Where(silo => homes.Contains(silo.Datacenter)).Concat(founders).OrderBy(static silo => silo.Id)],
            Rows = Rows.RemoveRange(Rows.Keys.Where(key => !spaces.Contains(key.Keyspace) || !homes.Contains(key.Datacenter))),
        };
    }

    public readonly record struct RowKey(KeyspaceId Keyspace, DatacenterId Datacenter);
}
