using System.Collections.Immutable;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement;

/// <content>The keyspaces besides the default one. They come and go by epochs like everything else in this value.</content>
public sealed partial class Topology
{
    /// <summary>The most keyspaces besides the default one.</summary>
    public const int MaxKeyspaces = 256;

    /// <summary>The most buckets that these have together.</summary>
    public const int MaxKeyspaceBuckets = 1 << 14;

    /// <summary>The keyspaces besides the default one, by ascending number; those that are being deleted included.</summary>
    public ImmutableArray<Keyspace> Keyspaces => KeyspaceSet.All;

    /// <summary>The highest number ever given to a keyspace. The next one gets a higher one.</summary>
    public KeyspaceId LastKeyspace => KeyspaceSet.Last;

    internal KeyspaceSet KeyspaceSet { get; }

    /// <summary>Returns the keyspace of that name; null where there is none, and for the default one.</summary>
    public Keyspace? FindKeyspace(string name) => Keyspaces.FirstOrDefault(keyspace => keyspace.Name == name);

    /// <summary>Makes the topology of the next epoch with one more keyspace.</summary>
    /// <param name="name">Its name; no other one has it.</param>
    /// <param name="bucketCount">How many buckets it has, for ever.</param>
    /// <param name="replicaOf">The present replica of a datacenter; <see cref="ReplicaId.None"/> where that has not joined yet.</param>
    /// <param name="primary">The datacenter that is to lead them; <see cref="DatacenterId.None"/>: the ring spreads them.</param>
    /// <param name="layout">The datacenters of its copies; null leaves them to the ring.</param>
    /// <param name="rules">The rest of its policy; null for none.</param>
    /// <exception cref="ArgumentException">A rule is broken, or a datacenter that is to hold buckets has not joined; the message holds every error.</exception>
    public Topology AddKeyspace(string name, BucketCount bucketCount, Func<DatacenterId, ReplicaId> replicaOf, DatacenterId primary = default, KeyspaceLayout? layout = null, KeyspaceRules? rules = null)
    {
        layout ??= KeyspaceLayout.Ring;
        ArgumentNullException.ThrowIfNull(replicaOf);
        RequireHolder(primary);
        if (Datacenters.FirstOrDefault(datacenter => !datacenter.IsDraining && replicaOf(datacenter.Id) == ReplicaId.None) is { } absent)
        {
            throw new ArgumentException($"Datacenter {absent.Name} has not joined yet: start it, or remove it, before a keyspace is created.", nameof(replicaOf));
        }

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
            Founders = [.. Goal.Datacenters.Select(datacenter => replicaOf(datacenter.Id))],
        };
        return With(new KeyspaceSet(added.Id, Keyspaces.Add(added)), movesBuckets: !layout.IsRing);
    }

    /// <summary>Makes the topology of the next epoch with another primary datacenter for a keyspace.</summary>
    /// <exception cref="ArgumentException">There is no such keyspace, or the datacenter holds no buckets.</exception>
    public Topology MoveKeyspace(string name, DatacenterId primary) => ChangeKeyspace(name, primary, layout: null, rules: null);

    /// <summary>Makes the topology of the next epoch with another policy for a keyspace.</summary>
    /// <param name="name">The keyspace.</param>
    /// <param name="primary">Its primary datacenter; <see cref="DatacenterId.None"/> spreads its leaders.</param>
    /// <param name="layout">The datacenters of its copies; null leaves them as they are.</param>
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
            FewestVoters = layout is { IsRing: false } && (keyspace.FewestVoters == 0 || layout.VoterCount < keyspace.FewestVoters) ? layout.VoterCount : keyspace.FewestVoters,
        });
        return With(changed, movesBuckets: layout is { IsRing: false } || (isMoved && Goal.Datacenters.Length > Goal.ReplicasPerBucket));
    }

    /// <summary>Makes the topology of the next epoch in which a keyspace serves nobody any more.</summary>
    /// <exception cref="ArgumentException">There is no such keyspace.</exception>
    public Topology CloseKeyspace(string name) => With(Change(name, static keyspace => keyspace with { State = KeyspaceState.Deleting }));

    /// <summary>Makes the topology of the next epoch without a keyspace that was closed: its name is free again, its number never.</summary>
    /// <exception cref="ArgumentException">There is no such keyspace, or it still serves.</exception>
    public Topology RemoveKeyspace(string name) => FindKeyspace(name) is { State: KeyspaceState.Deleting } found
        ? With(KeyspaceSet with { All = Keyspaces.Remove(found) })
        : throw new ArgumentException($"There is no closed keyspace {name}.", nameof(name));

    private Topology With(KeyspaceSet keyspaces, bool movesBuckets = false)
    {
        ThrowIfAny([.. keyspaces.Check(PastGoals.Length + 1), .. keyspaces.CheckHolders(Datacenters)], nameof(keyspaces));

        // Once buckets move, only their groups can tell who holds them, as after a change of the goal. A past goal records that.
        return new(Epoch.Next, BucketCount, LastDatacenter, Datacenters, Goal, movesBuckets && !HasChanged ? [Goal] : PastGoals, keyspaces);
    }

    private KeyspaceSet Change(string name, Func<Keyspace, Keyspace> change) => FindKeyspace(name) is { } found
        ? KeyspaceSet with { All = Keyspaces.Replace(found, change(found) with { Changed = Epoch.Next }) }
        : throw new ArgumentException($"There is no keyspace {name}.", nameof(name));

    private void RequireHolder(DatacenterId primary)
    {
        if (primary != DatacenterId.None && Find(primary) is not { IsDraining: false })
        {
            throw new ArgumentException($"Datacenter {primary} holds no buckets, and so can lead none.", nameof(primary));
        }
    }

    /// <summary>A successor takes over what keyspaces want of a datacenter. Those whose primary datacenter leaves without one are led by the ring's.</summary>
    private KeyspaceSet KeyspacesUnder(TopologyDraft draft) => KeyspaceSet with
    {
        All =
        [
            .. Keyspaces
                .Select(keyspace => draft.Succession is var (old, successor) && (keyspace.Primary == old || keyspace.Layout.All.Contains(old))
                    ? keyspace with { Layout = keyspace.Layout.Replace(old, successor), Primary = keyspace.Primary == old ? successor : keyspace.Primary, Changed = Epoch.Next }
                    : keyspace)
                .Select(keyspace => draft.Datacenters.Any(datacenter => datacenter.Id == keyspace.Primary) ? keyspace : keyspace with { Primary = DatacenterId.None }),
        ],
    };
}
