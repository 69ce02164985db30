using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>
/// Computes the topology that results from a keyspace spec (<c>KeyspaceWish</c>). A spec that is already in effect returns the same topology. Pure.
/// </summary>
internal static class KeyspacePlan
{
    /// <summary>Creates a keyspace, or changes it.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="spec">The requested state of the keyspace.</param>
    /// <param name="replicaOf">Returns the current replica of a datacenter.</param>
    /// <exception cref="StoreException">The spec is refused. <see cref="Service.Requests.PutKeyspaceRequest"/> lists the codes.</exception>
    public static Topology Put(Topology topology, KeyspaceWish spec, Func<DatacenterId, ReplicaId> replicaOf)
    {
        var found = FindServing(topology, spec.Name);
        var isThere = found is not null || spec.Name == Keyspace.DefaultName;
        RequireExpected(spec, isThere, topology.LastChangeOf(found));
        if (spec.Buckets is { } requested && (!BucketCount.TryCreate(requested, out _) || requested > Topology.MaxKeyspaceBuckets))
        {
            throw Refuse($"The bucket count of a keyspace must be a power of two up to {Topology.MaxKeyspaceBuckets}, but {requested} was requested.");
        }

        if (isThere && spec.Buckets is { } count)
        {
            RequireKnownCount(topology, found, count);
        }

        try
        {
            var granted = spec.Name == Keyspace.DefaultName ? GrantDefault(topology, spec) : Grant(topology, found, spec, replicaOf);
            return GrantSplits(topology, granted, spec);
        }
        catch (ArgumentException reason)
        {
            // A limit was reached, the name is invalid, or the policy contradicts itself. The parameter name means nothing to the caller.
            throw Refuse(reason.Message.Replace($" (Parameter '{reason.ParamName}')", string.Empty, StringComparison.Ordinal));
        }
    }

    /// <summary>Closes a keyspace, as the first step of deleting it.</summary>
    /// <exception cref="StoreException">There is no such keyspace, or it is the default one.</exception>
    public static Topology Close(Topology topology, string name) =>
        Find(topology, name) is { State: KeyspaceState.Deleting } ? topology : topology.CloseKeyspace(name);

    /// <summary>Removes a closed keyspace.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="closed">The keyspace as it was when it was closed: another one may have its name by now.</param>
    public static Topology Remove(Topology topology, Keyspace closed) =>
        topology.Keyspaces.Any(keyspace => keyspace.Id == closed.Id) ? topology.RemoveKeyspace(closed.Name) : topology;

    /// <summary>Finds a keyspace that can be deleted.</summary>
    /// <exception cref="StoreException">There is none of that name, or it is the default one.</exception>
    public static Keyspace Find(Topology topology, string name) => name == Keyspace.DefaultName
        ? throw Refuse($"The keyspace {name} is built in and cannot be deleted.")
        : topology.FindKeyspace(name) ?? throw new StoreException(ErrorCode.KeyspaceNotFound, $"The store has no keyspace '{name}'.");

    private static Keyspace? FindServing(Topology topology, string name) => topology.FindKeyspace(name) is { State: KeyspaceState.Deleting }
        ? throw new StoreException(
            ErrorCode.KeyspaceDeleting, $"The keyspace {name} is being deleted. Its name can be used again when the deletion has finished.")
        : topology.FindKeyspace(name);

    private static void RequireExpected(KeyspaceWish spec, bool isThere, Epoch changed)
    {
        if ((spec.MustExist && !isThere) || (spec.Expected is { } expected && expected != (isThere ? changed : Epoch.None)))
        {
            throw new StoreException(
                ErrorCode.PreconditionFailed,
                !isThere ? $"The keyspace {spec.Name} does not exist yet."
                : spec.Expected == Epoch.None ? $"The keyspace {spec.Name} exists already. Nothing was changed."
                : $"The keyspace {spec.Name} was changed by the topology of epoch {changed}.");
        }
    }

    /// <summary>A program may create its keyspace at every start, and must not fail because the keyspace has split since.</summary>
    private static void RequireKnownCount(Topology topology, Keyspace? found, int count)
    {
        var status = KeyspaceStatus.Of(topology, found);
        var first = status.BucketsInUse is null ? topology.FoundingCountOf(status.Id).Value : SplitPlan.Slots;
        if (count < first || count > Math.Max(status.SplittingTo ?? 0, status.Buckets))
        {
            var advice = status.Buckets > 1 && count > status.Buckets ? "Use `ostore keyspace split` to raise the count." : $"It cannot get {count}.";
            throw new StoreException(ErrorCode.KeyspaceDiffers, $"The keyspace {status.Name} has {status.Buckets} buckets. {advice}");
        }
    }

    private static DatacenterId? FindPrimary(Topology topology, string? name) => name switch
    {
        null or KeyspaceWish.FollowCallers => null,
        KeyspaceWish.Ring => DatacenterId.None,
        _ => topology.Datacenters.FirstOrDefault(datacenter => datacenter.Name == name && !datacenter.IsDraining)?.Id
            ?? throw Refuse(
                $"The primary datacenter {name} does not exist or is being drained. " +
                $"Choose one of {string.Join(", ", topology.Datacenters.Where(static each => !each.IsDraining).Select(static each => each.Name))}, or " +
                $"{KeyspaceWish.Ring} to spread the leaders over all of them."),
    };

    private static bool HasAutomaticLeaders(Topology topology, Keyspace? found, string? primary) => primary is null
        ? found?.Rules.HasAutomaticLeaders ?? true
        : primary == KeyspaceWish.Automatic && topology.Datacenters.All(datacenter => datacenter.Name != primary);

    private static KeyspaceRules GrantRules(KeyspaceRules present, KeyspaceWish spec) =>
        PolicyPlan.Apply(present, spec.Policy) with { Versions = spec.ChangeVersions?.Invoke(present.Versions) ?? present.Versions };

    private static Topology GrantDefault(Topology topology, KeyspaceWish spec)
    {
        if (spec.Primary is not null || PolicyPlan.Apply(topology, KeyspaceLayout.Ring, spec.Policy) != KeyspaceLayout.Ring)
        {
            throw Refuse(
                $"The keyspace {Keyspace.DefaultName} cannot name datacenters: the ring places it, and its primary datacenter was fixed when the store " +
                "was created. Create another keyspace instead.");
        }

        var present = topology.RulesOf(keyspace: null);
        return GrantRules(present, spec) is var rules && rules == present ? topology : topology.WithDefaultRules(rules);
    }

    private static Topology Grant(Topology topology, Keyspace? found, KeyspaceWish spec, Func<DatacenterId, ReplicaId> replicaOf)
    {
        var layout = PolicyPlan.Apply(topology, found?.Layout ?? KeyspaceLayout.Ring, spec.Policy);
        var rules = GrantRules(found?.Rules ?? KeyspaceRules.None, spec);
        rules = spec.Primary is null || spec.KeepsFollowing ? rules : rules with { FollowsCallers = spec.Primary == KeyspaceWish.FollowCallers };
        rules = rules with { HasAutomaticLeaders = HasAutomaticLeaders(topology, found, spec.Primary) };

        // A primary that was chosen automatically to follow the callers must not block a layout change by an operator.
        var present = found is null || (rules.FollowsCallers && !layout.IsRing && !layout.Synchronous.Contains(found.Primary))
            ? DatacenterId.None
            : found.Primary;
        var primary = rules.HasAutomaticLeaders ? DatacenterId.None : FindPrimary(topology, spec.Primary) ?? present;
        if (found is not null)
        {
            return (found.Primary, found.Layout, found.Rules) == (primary, layout, rules)
                ? topology
                : topology.ChangeKeyspace(found.Name, primary, layout, rules);
        }

        var inUse = FindFirstInUse(spec);
        var added = topology.AddKeyspace(spec.Name, new BucketCount(inUse ?? spec.Buckets ?? BucketCount.Default.Value), replicaOf, primary, layout, rules);
        return inUse is null ? added : added.AmendWithPlan(added.LastKeyspace, new SplitPlan { Grows = true });
    }

    /// <summary>Returns the number of buckets with which a new keyspace starts to grow, or null if it does not grow.</summary>
    private static int? FindFirstInUse(KeyspaceWish spec) => spec switch
    {
        { BucketsInUse: null } => spec.Buckets is null ? 1 : null,

        // This is the description of a keyspace that has outgrown its slots.
        { Buckets: > SplitPlan.Slots } when spec.BucketsInUse == spec.Buckets => null,
        { Buckets: not (null or SplitPlan.Slots) } =>
            throw Refuse($"A growing keyspace has {SplitPlan.Slots} buckets, not {spec.Buckets}. Name either its buckets or the buckets in use."),
        { BucketsInUse: { } count } when !int.IsPow2(count) || count > SplitPlan.Slots =>
            throw Refuse($"The number of buckets in use must be a power of two up to {SplitPlan.Slots}, but {count} was requested."),
        _ => spec.BucketsInUse,
    };

    /// <summary>Adds the settings for automatic splits to the topology that has the rest of the spec, so that the whole change takes one epoch.</summary>
    private static Topology GrantSplits(Topology before, Topology granted, KeyspaceWish spec)
    {
        var keyspace = granted.FindKeyspace(spec.Name);
        var id = keyspace?.Id ?? KeyspaceId.Default;
        var (present, canSplit) = (granted.SplitPlanOf(id), !granted.HasOneOrder(id));
        var startsOn = granted.LastKeyspace != before.LastKeyspace && canSplit;
        var plan = PolicyPlan.Apply(startsOn ? present with { SplitBytes = SplitPlan.DefaultSplitBytes } : present, spec.Policy);
        if (plan == present)
        {
            return granted;
        }

        if (!canSplit)
        {
            throw Refuse($"The keyspace {spec.Name} has one bucket, which promises one order for all its keys. It cannot be split.");
        }

        var next = granted.Epoch != before.Epoch ? granted
            : keyspace is null ? granted.Renew()
            : granted.ChangeKeyspace(spec.Name, keyspace.Primary, layout: null, rules: null);
        return next.AmendWithPlan(id, plan);
    }

    private static StoreException Refuse(string reason) => new(ErrorCode.BadRequest, reason);
}
