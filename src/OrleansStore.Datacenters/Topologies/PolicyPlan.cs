using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Converts a policy change, as the user wrote it, into the layout and rules that the topology stores. Pure.</summary>
internal static class PolicyPlan
{
    /// <exception cref="StoreException">A name is neither a datacenter nor a region.</exception>
    public static KeyspaceLayout Apply(Topology topology, KeyspaceLayout present, KeyspacePolicy change) => new(
        change.Synchronous is { } synchronous ? Find(topology, synchronous) : present.Synchronous,
        change.Asynchronous is { } asynchronous ? Find(topology, asynchronous) : present.Asynchronous,
        change.Witness switch
        {
            null => present.Witness,
            "" => DatacenterId.None,
            var name => Find(topology, [name]) is [var only] ? only : throw Refuse($"The witness must be a single datacenter, but region {name} has several."),
        });

    /// <exception cref="StoreException">A value is out of its range.</exception>
    public static KeyspaceRules Apply(KeyspaceRules present, KeyspacePolicy change)
    {
        if (change.DefaultTimeToLive > StoreLimits.MaxTimeToLive)
        {
            throw Refuse($"The default time to live must be at most {Durations.Format(StoreLimits.MaxTimeToLive)}.");
        }

        if (change.History is { Ticks: not 0 } history && (history < KeyspacePolicy.MinHistory || history > KeyspacePolicy.MaxHistory))
        {
            throw Refuse(
                $"The history must be from {Durations.Format(KeyspacePolicy.MinHistory)} to {Durations.Format(KeyspacePolicy.MaxHistory)} long, but " +
                $"{Durations.Format(history)} was requested.");
        }

        if (change.HistoryBytes is not (null or 0 or (>= KeyspacePolicy.MinHistoryBytes and <= KeyspacePolicy.MaxHistoryBytes)))
        {
            throw Refuse(
                $"The history of a bucket must have from {KeyspacePolicy.MinHistoryBytes} to {KeyspacePolicy.MaxHistoryBytes} bytes, but " +
                $"{change.HistoryBytes} was requested.");
        }

        if (change.FileCopies is < 0 or > KeyspacePolicy.MaxFileCopies)
        {
            throw Refuse($"A block can have from 1 to {KeyspacePolicy.MaxFileCopies} copies, but {change.FileCopies} were requested.");
        }

        if (change.InlineBytes is < 0 or > KeyspacePolicy.MaxInlineBytes)
        {
            throw Refuse($"The limit for inline files must be from 1 to {KeyspacePolicy.MaxInlineBytes} bytes, but {change.InlineBytes} was requested.");
        }

        return present with
        {
            AwaitsAllVoters = change.Acknowledge is { } acknowledge ? acknowledge == Acknowledgement.AllSynchronous : present.AwaitsAllVoters,
            ReadsLocally = change.Reads is { } reads ? reads == ReadPolicy.Local : present.ReadsLocally,
            DefaultTimeToLive = change.DefaultTimeToLive ?? present.DefaultTimeToLive,
            HistoryAge = change.History ?? present.HistoryAge,
            HistoryBytes = change.HistoryBytes ?? present.HistoryBytes,
            QuotaBytes = change.QuotaBytes ?? present.QuotaBytes,
            QuotaRequests = change.QuotaRequests ?? present.QuotaRequests,
            FileCopies = change.FileCopies ?? present.FileCopies,
            InlineBytes = change.InlineBytes ?? present.InlineBytes,
            SkipsCompression = !change.Compression ?? present.SkipsCompression,
            QuotaFileBytes = change.QuotaFileBytes ?? present.QuotaFileBytes,
        };
    }

    /// <exception cref="StoreException">A value is out of its range.</exception>
    public static SplitPlan Apply(SplitPlan present, KeyspacePolicy change)
    {
        if (change.SplitBytes is not 0 and < SplitPlan.MinSplitBytes)
        {
            throw Refuse($"The size at which buckets split must be at least {SplitPlan.MinSplitBytes} bytes, but {change.SplitBytes} was requested.");
        }

        if (change.MaxBuckets is { } limit and not 0 && (!int.IsPow2(limit) || limit > Topology.MaxKeyspaceBuckets))
        {
            throw Refuse($"The limit of buckets must be a power of two up to {Topology.MaxKeyspaceBuckets}, but {limit} was requested.");
        }

        return present with { SplitBytes = change.SplitBytes ?? present.SplitBytes, MaxBuckets = change.MaxBuckets ?? present.MaxBuckets };
    }

    private static ImmutableArray<DatacenterId> Find(Topology topology, IReadOnlyList<string> names)
    {
        var holders = topology.Datacenters.RemoveAll(static datacenter => datacenter.IsDraining);
        return [.. names.SelectMany(Expand).Select(static datacenter => datacenter.Id).Distinct().Order()];

        Datacenter[] Expand(string name) =>
            holders.FirstOrDefault(each => each.Name == name) is { } named ? [named]
            : holders.Where(each => each.Region == name).ToArray() is { Length: > 0 } region ? region
            : throw Refuse(
                $"No datacenter or region '{name}' can hold buckets. Choose from: " +
                $"{string.Join(", ", holders.Select(static each => each.Name).Union(holders.Select(static each => each.Region).OfType<string>()))}.");
    }

    private static StoreException Refuse(string reason) => new(ErrorCode.BadRequest, reason);
}
