using System.Collections.Immutable;
using OrleansStore.Diagnostics;

namespace OrleansStore.Placement.Keyspaces;

/// <summary>The keyspaces of a topology other than the default one.</summary>
/// <param name="Last">The highest number ever assigned.</param>
/// <param name="All">The keyspaces, by ascending number.</param>
internal sealed record KeyspaceSet(KeyspaceId Last, ImmutableArray<Keyspace> All)
{
    public static readonly KeyspaceSet Empty = new(KeyspaceId.Default, []);

    // This keeps the topology small regardless of the number of datacenters. It allows 16 founders per keyspace at the maximum keyspace count.
    private const int MaxFounders = 16 * Topology.MaxKeyspaces;

    /// <summary>The restores in progress, by ascending keyspace. One of them may be that of the default keyspace.</summary>
    public ImmutableArray<RestoreMark> Restores { get; init; } = [];

    /// <summary>The plans that differ from the default. One of them may be that of the default keyspace.</summary>
    public ImmutableDictionary<KeyspaceId, SplitPlan> Splits { get; private init; } = [];

    /// <summary>The rules of the default keyspace, and the epoch that last changed them. It is null if they were never changed.</summary>
    public (KeyspaceRules Rules, Epoch Changed)? Default { get; init; }

    /// <summary>Lists the keyspaces that have versioned directories, by ascending number.</summary>
    public IEnumerable<(KeyspaceId Keyspace, VersionRules Rules)> ListVersioned() => All.Select(static each => (each.Id, each.Rules.Versions))
        .Prepend((Id: KeyspaceId.Default, Versions: Default?.Rules.Versions ?? default)).Where(static each => each.Versions.Count > 0);

    public KeyspaceSet WithPlan(KeyspaceId keyspace, SplitPlan plan) =>
        this with { Splits = plan == default ? Splits.Remove(keyspace) : Splits.SetItem(keyspace, plan) };

    /// <summary>Returns the number of buckets that a keyspace was created with, or null if there is no such keyspace.</summary>
    public BucketCount? FoundingCountOf(KeyspaceId id, BucketCount ring) =>
        id != KeyspaceId.Default ? All.FirstOrDefault(keyspace => keyspace.Id == id)?.BucketCount
        : Splits.GetValueOrDefault(id).Grows ? new BucketCount(1)
        : ring;

    /// <summary>Returns one sentence for each plan that is out of range, or belongs to no keyspace.</summary>
    public IEnumerable<string> CheckPlans(BucketCount ring) =>
        from each in Splits
        let founding = FoundingCountOf(each.Key, ring)
        where founding is null || each.Value is { SplitBytes: < 0 } or { MaxBuckets: < 0 } || each.Value.Done > each.Value.Wanted
            || (each.Value.Wanted > 0 && Math.ScaleB(founding.Value.Value, each.Value.Wanted) > Topology.MaxKeyspaceBuckets)
            || (each.Value.Grows && founding.Value.Value > SplitPlan.Slots)
        select $"The plan for splitting keyspace {each.Key} is invalid.";

    /// <summary>Returns one sentence, with the values, for each broken rule.</summary>
    /// <param name="goals">How many goals the topology knows, the present one included.</param>
    public ImmutableArray<string> Check(int goals)
    {
        var errors = ImmutableArray.CreateBuilder<string>();
        errors.Require(All.Length <= Topology.MaxKeyspaces, $"There are {All.Length} keyspaces, but at most {Topology.MaxKeyspaces} are allowed.");

        var buckets = All.Sum(keyspace => Math.ScaleB(keyspace.BucketCount.Value, Splits.GetValueOrDefault(keyspace.Id).Wanted));
        errors.Require(
            buckets <= Topology.MaxKeyspaceBuckets,
            $"The keyspaces have {buckets} buckets, but at most {Topology.MaxKeyspaceBuckets} are allowed, besides those of {Keyspace.DefaultName}.");

        errors.Require(Default?.Rules.IsValid != false, $"Keyspace {Keyspace.DefaultName}: a limit is negative, or a time is not whole milliseconds.");
        errors.Require(
            ListVersioned().Sum(static each => each.Rules.Count) <= VersionRules.MaxCount,
            $"A store can have at most {VersionRules.MaxCount} buckets with versioning.");
        var founders = All.Sum(static keyspace => (long)keyspace.Founders.Length);
        errors.Require(founders <= MaxFounders, $"The keyspaces have {founders} founders in total, but at most {MaxFounders} are allowed.");
        errors.Require(Last.Value <= KeyspaceId.MaxValue, $"The keyspace number {Last} is above the maximum, {KeyspaceId.MaxValue}.");

        var (names, previous) = (new HashSet<string>(StringComparer.Ordinal) { Keyspace.DefaultName }, KeyspaceId.Default);
        foreach (var keyspace in All)
        {
            if (!Keyspace.IsName(keyspace.Name))
            {
                errors.Add(
                    $"The keyspace name '{keyspace.Name}' is not valid. A name is 1 to {Keyspace.MaxNameLength} ASCII letters, digits, - and _, and starts " +
                    $"with a letter or digit.");
            }
            else if (!names.Add(keyspace.Name))
            {
                errors.Add($"Two keyspaces have the name {keyspace.Name}.");
            }

            errors.Require(
                keyspace.Id.Value > previous.Value && keyspace.Id.Value <= Last.Value,
                $"Keyspace {keyspace.Name} has the number {keyspace.Id}, which is not in [{previous.Value + 1}, {Last}].");
            errors.Require(
                Enum.IsDefined(keyspace.State) && keyspace.FoundingGoal < goals,
                $"Keyspace {keyspace.Name} has state {(byte)keyspace.State} and was created under goal {keyspace.FoundingGoal} of {goals}.");

            if (FindPolicyError(keyspace) is { } error)
            {
                errors.Add($"Keyspace {keyspace.Name}: {error}.");
            }

            for (var i = 0; i < keyspace.Founders.Length; i++)
            {
                errors.Require(
                    keyspace.Founders[i].Incarnation != 0 && (i == 0 || keyspace.Founders[i].Datacenter > keyspace.Founders[i - 1].Datacenter),
                    $"Founder {keyspace.Founders[i]} of keyspace {keyspace.Name} is invalid or out of order.");
            }

            previous = keyspace.Id;
        }

        return errors.ToImmutable();
    }

    /// <summary>Returns one sentence for each datacenter that a keyspace names but that holds no buckets.</summary>
    public IEnumerable<string> CheckHolders(ImmutableArray<Datacenter> datacenters) =>
        from keyspace in All
        where keyspace.State == KeyspaceState.Active
        from named in keyspace.Layout.All
        let found = datacenters.FirstOrDefault(datacenter => datacenter.Id == named)
        where found is not { IsDraining: false }
        select $"Keyspace {keyspace.Name} names datacenter {found?.Name ?? named.ToString()}, which would hold no buckets. " +
            $"Change the keyspace first, or add a datacenter to replace that one.";

    private static string? FindPolicyError(Keyspace keyspace) => keyspace.Layout.FindError() ?? keyspace.FoundingLayout.FindError() ?? (
        !keyspace.Rules.IsValid ? "a limit is negative, or a time is not whole milliseconds"
        : !keyspace.Layout.IsRing && keyspace.Primary != DatacenterId.None && !keyspace.Layout.Synchronous.Contains(keyspace.Primary)
            ? "its primary datacenter must be one of the synchronous ones"
        : null);
}
