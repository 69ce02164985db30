using OrleansStore.Archive.Manifests;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Backup.Restores;

/// <summary>Decides which keyspaces a restore creates, replaces or resumes. Pure.</summary>
internal static class RestorePlan
{
    // The backup may have been taken a moment ago, by a datacenter whose clock is slightly ahead.
    private static readonly TimeSpan MaxClockDifference = TimeSpan.FromSeconds(1);

    /// <summary>Checks the options against each other.</summary>
    /// <exception cref="StoreException">They contradict each other.</exception>
    public static void Validate(RestoreSpec spec)
    {
        if ((spec.Keyspace is not null && !Keyspace.IsName(spec.Keyspace)) || (spec.As is not null && !Keyspace.IsName(spec.As)))
        {
            throw Invalid($"The name of a keyspace has 1 to {Keyspace.MaxNameLength} ASCII letters, digits, - and _, and starts with a letter or digit.");
        }

        if (spec is { As: not null, Keyspace: null })
        {
            throw Invalid("A new name (--as) needs the keyspace to restore (--keyspace).");
        }

        if (spec.Prefix.Length > StoreLimits.MaxKeyBytes)
        {
            throw Invalid($"The prefix has {spec.Prefix.Length} bytes, but at most {StoreLimits.MaxKeyBytes} are allowed.");
        }

        if (!spec.Prefix.IsEmpty && (spec.Keyspace is null || (spec.Replaces && (spec.As ?? spec.Keyspace) == spec.Keyspace)))
        {
            throw Invalid("A prefix needs --keyspace, and cannot replace that keyspace, whose other keys would be lost. Use --keyspace K --as NAME.");
        }

        if (spec is { WithCredentials: true, Keyspace: not null })
        {
            throw Invalid("Credentials are restored only with the whole store. Leave out --keyspace or --with-credentials.");
        }
    }

    /// <summary>Plans the keyspaces. Existing ones come first, because only their buckets can still refuse the restore.</summary>
    /// <exception cref="StoreException">The restore is refused.</exception>
    public static List<KeyspaceRestore> Make(RestoreSpec spec, BackupManifest manifest, Topology topology, WallTime now)
    {
        var taken = new WallTime(manifest.Summary.Time.ToUnixTimeMilliseconds());
        if (taken - now > MaxClockDifference)
        {
            throw Refuse(
                $"The clock of this datacenter shows {now}, but the backup was taken at {taken}. Revisions and fencing tokens come from the clock, so they " +
                "could fall. Correct the clock, and try again.");
        }

        if (spec.WithCredentials && manifest.Summary.KeyId is null)
        {
            throw Invalid($"The backup {spec.Backup} has no credentials, because it is not encrypted. Leave out --with-credentials, and create new ones.");
        }

        if (manifest.Summary is { IsPartial: true, PartialKeyspaces: var partial } && !spec.SkipsDamaged
            && (spec.Keyspace is null || partial?.Contains(spec.Keyspace) != false))
        {
            throw new StoreException(
                ErrorCode.BackupDamaged,
                $"The backup {spec.Backup} is partial, and 'ostore backup show {spec.Backup}' names what it lacks. Add --skip-damaged to restore the rest. " +
                "Nothing was restored.");
        }

        var sources = manifest.Keyspaces.Where(source => spec.Keyspace is null || source.Name == spec.Keyspace).ToList();
        return sources.Count > 0
            ? [.. sources.Select(source => PlanKeyspace(spec, source, topology)).OrderByDescending(static each => (each.IsDefault, each.FillsExisting))]
            : throw new StoreException(
                ErrorCode.NotFound,
                $"The backup {spec.Backup} has no keyspace '{spec.Keyspace}'. It has: {string.Join(", ", manifest.Summary.Keyspaces)}.");
    }

    /// <summary>Refuses to load the data of a closed store into another one that serves every caller.</summary>
    public static void CheckAccess(BackupSummary backup, StoreId store, AccessMode mode)
    {
        if (backup.EnforcesRights == true && backup.Store != store && mode != AccessMode.On)
        {
            throw Refuse(
                $"The store of the backup {backup.Id} had access control on, but this one serves every caller. Run 'ostore access mode on' with the root " +
                "token first, or start a new store with --access on.");
        }
    }

    /// <summary>Refuses plans that would destroy locked files, or whose versioned directories the store cannot take.</summary>
    public static void CheckVersions(List<KeyspaceRestore> plans, Topology topology)
    {
        if (plans.Find(plan => plan.Replaces && topology.HasLockedFiles(plan.Spec.Name)) is { Spec.Name: var name })
        {
            throw Refuse($"The keyspace {name} has object lock. Restore beside it with --as, or delete it first with --destroy-locked-files.");
        }

        var added = plans.Where(static plan => !plan.IsResumed).Sum(static plan => plan.Source.GetVersions().Count);
        var replaced = plans.Where(static plan => plan.Replaces).Sum(plan => topology.FindKeyspace(plan.Spec.Name)?.Rules.Versions.Count ?? 0);

        if (topology.KeyspaceSet.ListVersioned().Sum(static each => each.Rules.Count) - replaced + added > VersionRules.MaxCount)
        {
            throw Refuse($"The store would have more than {VersionRules.MaxCount} buckets with versioning.");
        }
    }

    /// <summary>Returns the number of buckets that a growing keyspace needs for its records, because it cannot split while it is loaded.</summary>
    /// <param name="inUse">The least number.</param>
    /// <param name="bytes">The size of the records.</param>
    /// <param name="policy">The policy that the restore sets.</param>
    /// <param name="present">The settings that apply unless the policy has others.</param>
    public static int CountBucketsFor(int inUse, long bytes, KeyspacePolicy policy, SplitPlan present)
    {
        var plan = present with { SplitBytes = policy.SplitBytes ?? present.SplitBytes, MaxBuckets = policy.MaxBuckets ?? present.MaxBuckets };
        var (count, size) = (inUse, plan.SplitBytes is > 0 and < SplitPlan.GrowthBytes ? plan.SplitBytes : SplitPlan.GrowthBytes);
        while (count < Math.Min(SplitPlan.Slots, plan.BucketLimit) && bytes > count * size)
        {
            count *= 2;
        }

        return count;
    }

    /// <summary>Changes the plan of the default keyspace so that it replaces the records, the files and the versioned directories.</summary>
    /// <exception cref="StoreException">That would destroy locked files.</exception>
    public static KeyspaceRestore Clear(KeyspaceRestore plan, Topology topology)
    {
        var present = topology.RulesOf(null).Versions;
        return present.HasLock && !plan.IsResumed
            ? throw Refuse($"The keyspace {Keyspace.DefaultName} has object lock. Restore beside it with --keyspace {plan.Source.Name} --as NAME.")
            : plan with { Clears = true, Spec = present.Count == 0 ? plan.Spec : plan.Spec with { ChangeVersions = _ => plan.Source.GetVersions() } };
    }

    public static StoreException IsNotEmpty(KeyspaceRestore plan, RestoreSpec spec) => Refuse(
        $"The keyspace {plan.Spec.Name} exists and is not empty. "
        + (plan.Clears ? "It has just got object lock. Restore"
            : spec.Replaces ? "To replace it, upgrade all datacenters and finalize the upgrade. Or restore"
            : spec.Prefix.IsEmpty || plan.Spec.Name != plan.Source.Name ? "Add --replace to delete it first, or restore"
            : "Restore the prefix")
        + $" beside it with --keyspace {plan.Source.Name} --as NAME.");

    private static KeyspaceRestore PlanKeyspace(RestoreSpec spec, BackupKeyspace source, Topology topology)
    {
        var name = spec.As ?? source.Name;
        var mark = topology.FindRestore(name);

        // A named keyspace that still has its former data must be replaced first.
        var isResumed = mark is not null && (mark.Backup, mark.Source) == (spec.MarkedBackup, source.Name) && (!mark.Replaces || name == Keyspace.DefaultName);
        var replaces = !isResumed && (mark is not null || topology.FindKeyspace(name) is not null);
        var filled = name == Keyspace.DefaultName ? KeyspaceId.Default : spec.Replaces ? null : topology.FindKeyspace(name)?.Id;
        if (filled is { } id && topology.SplitPlanOf(id).IsOpen)
        {
            throw Refuse($"The keyspace {name} is being split. Try again when the split has ended.");
        }

        var keyspace = SpecOf(name, source, spec.UsesDefaultPlacement) with
        {
            ChangeVersions = source.Versioning is null ? null : present => present.With(source.GetVersions()),
        };
        var splitting = filled is { } existing && topology.HasOneOrder(existing) ? null : source.Policy;
        keyspace = keyspace with { Policy = keyspace.Policy with { SplitBytes = splitting?.SplitBytes, MaxBuckets = splitting?.MaxBuckets } };
        return !replaces || spec.Replaces ? new KeyspaceRestore(source, keyspace, isResumed, replaces)
            : mark is null ? new KeyspaceRestore(source, keyspace with { MustExist = true }, IsResumed: false, Replaces: false)
            : throw Refuse(
                $"The keyspace {name} is being restored from the keyspace {mark.Source} of the backup {mark.Backup}. " +
                (mark.Replaces ? "To continue, add --replace." : "Repeat that restore to finish it, or add --replace."));
    }

    // The placement of the default keyspace belongs to its store.
    private static KeyspaceWish SpecOf(string name, BackupKeyspace source, bool usesDefaultPlacement)
    {
        var unplaced = new KeyspaceWish(name) { Policy = source.Policy with { Synchronous = null, Asynchronous = null, Witness = null, FileCopies = null } };
        var placed = new KeyspaceWish(name)
        {
            Primary = usesDefaultPlacement && source.Primary != KeyspaceWish.FollowCallers ? null : source.Primary,
            Policy = usesDefaultPlacement ? unplaced.Policy : source.Policy,
        };
        var (spec, count) = source.Name == Keyspace.DefaultName
            ? (unplaced, Math.Min(source.BucketCount, Topology.MaxKeyspaceBuckets / 4))
            : (placed, source.BucketCount);
        return name == Keyspace.DefaultName ? unplaced
            : source.Grows && count <= SplitPlan.Slots ? spec with { BucketsInUse = count }
            : spec with { Buckets = count };
    }

    private static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);

    private static StoreException Refuse(string message) => new(ErrorCode.PreconditionFailed, $"{message} Nothing was restored.");
}
