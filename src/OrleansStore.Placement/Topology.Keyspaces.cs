using System.Collections.Immutable;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement;

/// <content>The keyspaces besides the default one. Adding, changing or removing one creates a new epoch, like any other change.</content>
public sealed partial class Topology
{
    /// <summary>The most keyspaces besides the default one.</summary>
    public const int MaxKeyspaces = 256;

    /// <summary>The maximum total number of buckets in those keyspaces.</summary>
    public const int MaxKeyspaceBuckets = 1 << 14;

    /// <summary>The keyspaces besides the default one, by ascending number; those that are being deleted included.</summary>
    public ImmutableArray<Keyspace> Keyspaces => KeyspaceSet.All;

    /// <summary>The highest number ever given to a keyspace. The next one gets a higher one.</summary>
    public KeyspaceId LastKeyspace => KeyspaceSet.Last;

    internal KeyspaceSet KeyspaceSet { get; }

    /// <inheritdoc cref="KeyspaceSet.Restores"/>
    internal ImmutableArray<RestoreMark> Restores => KeyspaceSet.Restores;

    /// <summary>Returns the keyspace with that name, or null if there is none or it is the default one.</summary>
    public Keyspace? FindKeyspace(string name) => Keyspaces.FirstOrDefault(keyspace => keyspace.Name == name);

    /// <summary>Makes the topology of the next epoch with one more keyspace.</summary>
    /// <param name="name">Its name, which must be unique.</param>
    /// <param name="bucketCount">The number of buckets before any split.</param>
    /// <param name="replicaOf">Returns the current replica of a datacenter, or <see cref="ReplicaId.None"/> if it has not joined yet.</param>
    /// <param name="primary">The preferred datacenter for its leaders. With <see cref="DatacenterId.None"/>, the ring spreads them.</param>
    /// <param name="layout">The datacenters for its replicas, or null to let the ring place them.</param>
    /// <param name="rules">The rest of its policy; null for none.</param>
    /// <exception cref="ArgumentException">A rule is broken, or a datacenter that is to hold buckets has not joined; the message holds every error.</exception>
    public Topology AddKeyspace(
        string name, BucketCount bucketCount, Func<DatacenterId, ReplicaId> replicaOf, DatacenterId primary = default,
        KeyspaceLayout? layout = null, KeyspaceRules? rules = null)
    {
        layout ??= KeyspaceLayout.Ring;
        ArgumentNullException.ThrowIfNull(replicaOf);
        RequireHolder(primary);
        if (Datacenters.FirstOrDefault(datacenter => !datacenter.IsDraining && replicaOf(datacenter.Id) == ReplicaId.None) is { } absent)
        {
            throw new ArgumentException(
                $"Datacenter {absent.Name} has not joined yet. Start it, or remove it, before you create a keyspace.", nameof(replicaOf));
        }

        var founders = Goal.Datacenters.Select(datacenter => replicaOf(datacenter.Id)).Order().ToImmutableArray();
        var silos = founders.Select(static founder => new SiloId(founder.Datacenter)).ToArray();
        var added = new Keyspace(new KeyspaceId(LastKeyspace.Value + 1), name, bucketCount)
        {
            Changed = Epoch.Next,
            Primary = primary,
            FoundingPrimary = primary,
            Layout = layout,
            FoundingLayout = layout,
            FewestVoters = layout.VoterCount,
            Rules = rules ?? KeyspaceRules.None,
            FoundingGoal = PastGoals.Length,
            Founders = founders,
            FounderHomes = HasSilos ? [.. silos.Select(this.HomeOf)] : [],
        };
        var table = silos.Aggregate(SiloTable, (table, silo) => table.WithRow(added.Id, this.HomeOf(silo), [silo]));
        return With(KeyspaceSet with { Last = added.Id, All = Keyspaces.Add(added) }, movesBuckets: !layout.IsRing, table);
    }

    /// <summary>Makes the topology of the next epoch with another policy for a keyspace.</summary>
    /// <param name="name">The keyspace.</param>
    /// <param name="primary">Its primary datacenter; <see cref="DatacenterId.None"/> spreads its leaders.</param>
    /// <param name="layout">The datacenters for its replicas, or null to leave them unchanged.</param>
    /// <param name="rules">The rest of its policy; null leaves it as it is.</param>
    /// <exception cref="ArgumentException">There is no such keyspace, or the policy breaks a rule.</exception>
    public Topology ChangeKeyspace(string name, DatacenterId primary, KeyspaceLayout? layout, KeyspaceRules? rules)
    {
        var isMoved = FindKeyspace(name)?.Primary != primary;
        RequireHolder(isMoved ? primary : DatacenterId.None);
        var changed = Change(name, keyspace => keyspace with
        {
            Primary = primary,
            Layout = layout ?? keyspace.Layout,
            Rules = rules ?? keyspace.Rules,
            FewestVoters = layout is { IsRing: false } && (keyspace.FewestVoters == 0 || layout.VoterCount < keyspace.FewestVoters)
                ? layout.VoterCount
                : keyspace.FewestVoters,
        });
        return With(changed, movesBuckets: layout is { IsRing: false } || (isMoved && Goal.Datacenters.Length > Goal.ReplicasPerBucket));
    }

    /// <summary>Makes the topology of the next epoch, in which a keyspace no longer serves requests.</summary>
    /// <exception cref="ArgumentException">There is no such keyspace.</exception>
    public Topology CloseKeyspace(string name) => With(Change(name, static keyspace => keyspace with { State = KeyspaceState.Deleting }) with
    {
        Restores = Restores.RemoveAll(mark => mark == FindRestore(name)),
    });

    /// <summary>Makes the topology of the next epoch without a closed keyspace. Its name can be reused, but its number cannot.</summary>
    /// <exception cref="ArgumentException">There is no such keyspace, or it is still active.</exception>
    public Topology RemoveKeyspace(string name) => FindKeyspace(name) is { State: KeyspaceState.Deleting } found
        ? With(KeyspaceSet.WithPlan(found.Id, default) with { All = Keyspaces.Remove(found) })
        : throw new ArgumentException($"There is no closed keyspace {name}.", nameof(name));

    /// <summary>Returns the mark of a keyspace that is being restored, or null.</summary>
    internal RestoreMark? FindRestore(KeyspaceId keyspace) => Restores.FirstOrDefault(mark => mark.Keyspace == keyspace);

    /// <inheritdoc cref="FindRestore(KeyspaceId)"/>
    internal RestoreMark? FindRestore(string name) =>
        name == Keyspace.DefaultName ? FindRestore(KeyspaceId.Default) : FindKeyspace(name) is { } found ? FindRestore(found.Id) : null;

    /// <summary>Sets the mark of a keyspace in a topology that has not been proposed yet, and keeps its epoch.</summary>
    internal Topology AmendWithRestore(RestoreMark mark) => Amend(KeyspaceSet with
    {
        Restores = [.. Restores.RemoveAll(each => each.Keyspace == mark.Keyspace).Add(mark).OrderBy(static each => each.Keyspace.Value)],
    });

    /// <summary>Removes a keyspace with its mark and keeps the epoch, so that one change can put another keyspace in its place.</summary>
    internal Topology AmendWithout(Keyspace keyspace) => Amend(KeyspaceSet.WithPlan(keyspace.Id, default) with
    {
        All = Keyspaces.Remove(keyspace),
        Restores = Restores.RemoveAll(mark => mark.Keyspace == keyspace.Id),
    });

    /// <summary>Makes the topology of the next epoch without some marks, or returns this one if it has none of them.</summary>
    internal Topology WithoutRestores(IReadOnlyList<RestoreMark> marks) =>
        Restores.Any(marks.Contains) ? With(KeyspaceSet with { Restores = Restores.RemoveRange(marks) }) : this;

    internal SplitPlan SplitPlanOf(KeyspaceId keyspace) => KeyspaceSet.Splits.GetValueOrDefault(keyspace);

    /// <summary>Returns the number of buckets of an existing keyspace after its completed doublings.</summary>
    internal BucketCount CountOf(KeyspaceId keyspace) => new(FoundingCountOf(keyspace).Value << SplitPlanOf(keyspace).Done);

    /// <summary>Returns the number of buckets that an existing keyspace was created with.</summary>
    internal BucketCount FoundingCountOf(KeyspaceId keyspace) => KeyspaceSet.FoundingCountOf(keyspace, BucketCount) ?? BucketCount;

    /// <summary>Whether a keyspace has one bucket for ever, so that the changes of all its keys have one order.</summary>
    internal bool HasOneOrder(KeyspaceId keyspace) => FoundingCountOf(keyspace).Value == 1 && !SplitPlanOf(keyspace).Grows;

    /// <summary>Changes a plan in a topology that has not been proposed yet, and keeps its epoch.</summary>
    /// <exception cref="ArgumentException">The store would have too many buckets.</exception>
    internal Topology AmendWithPlan(KeyspaceId keyspace, SplitPlan plan)
    {
        var keyspaces = KeyspaceSet.WithPlan(keyspace, plan);
        ThrowIfAny([.. keyspaces.Check(PastGoals.Length + 1), .. keyspaces.CheckPlans(BucketCount)], nameof(plan));

        // A child has no founders, so only its group knows its members, as after a move.
        return new(Epoch, BucketCount, LastDatacenter, Datacenters, Goal, plan.IsOpen && !HasChanged ? [Goal] : PastGoals, keyspaces, AccessMode, SiloTable);
    }

    internal Topology With(KeyspaceSet keyspaces, bool movesBuckets = false, SiloTable? silos = null)
    {
        ThrowIfAny([.. keyspaces.Check(PastGoals.Length + 1), .. keyspaces.CheckHolders(Datacenters)], nameof(keyspaces));

        // Once buckets move, only their Raft groups know their members, as after a change of the goal. Adding a past goal records that.
        var pastGoals = movesBuckets && !HasChanged ? [Goal] : PastGoals;
        return new(Epoch.Next, BucketCount, LastDatacenter, Datacenters, Goal, pastGoals, keyspaces, AccessMode, silos ?? SiloTable);
    }

    private Topology Amend(KeyspaceSet keyspaces) => new(Epoch, BucketCount, LastDatacenter, Datacenters, Goal, PastGoals, keyspaces, AccessMode, SiloTable);

    private KeyspaceSet Change(string name, Func<Keyspace, Keyspace> change) => FindKeyspace(name) is { } found
        ? KeyspaceSet with { All = Keyspaces.Replace(found, change(found) with { Changed = Epoch.Next }) }
        : throw new ArgumentException($"There is no keyspace {name}.", nameof(name));

    private void RequireHolder(DatacenterId primary)
    {
        if (primary != DatacenterId.None && Find(primary) is not { IsDraining: false })
        {
            throw new ArgumentException($"Datacenter {primary} holds no buckets, so it cannot be the primary datacenter.", nameof(primary));
        }
    }

    /// <summary>
    /// Returns the keyspaces for a draft. A successor takes over the roles of the datacenter that it replaces. If a primary datacenter leaves without a
    /// successor, the ring chooses the primaries.
    /// </summary>
    private KeyspaceSet KeyspacesUnder(TopologyDraft draft) => KeyspaceSet with
    {
        All =
        [
            .. Keyspaces
                .Select(keyspace => draft.Succession is var (old, successor) && (keyspace.Primary == old || keyspace.Layout.All.Contains(old))
                    ? keyspace with
                    {
                        Layout = keyspace.Layout.Replace(old, successor),
                        Primary = keyspace.Primary == old ? successor : keyspace.Primary,
                        Changed = Epoch.Next
                    }
                    : keyspace)
                .Select(keyspace => draft.Datacenters.Any(datacenter => datacenter.Id == keyspace.Primary)
                    ? keyspace
                    : keyspace with { Primary = DatacenterId.None }),
        ],
    };
}
