using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Buckets.Restores;
using OrleansStore.Placement;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Restores;
using OrleansStore.Service.Status;

namespace OrleansStore.Backup.Restores;

/// <summary>One attempt to restore a backup. It keeps nothing but the marks in the topology, so another attempt in any process resumes it.</summary>
/// <remarks>infra/docs/design/files.md explains the order of the steps.</remarks>
/// <param name="router">The router of the default keyspace.</param>
/// <param name="reader">The backup.</param>
/// <param name="spec">The options.</param>
internal sealed class RestoreRun(KeyspaceRouter router, BackupReader reader, RestoreSpec spec)
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private VersionRules _selectedVersioning;

    /// <summary>Plans the keyspaces, and checks them against the manifest and the existing keyspaces. It changes nothing.</summary>
    /// <exception cref="StoreException">The restore is refused.</exception>
    public async Task<List<KeyspaceRestore>> PlanAsync(CancellationToken cancellationToken)
    {
        await router.Directory.CatchUpWithTopologyAsync(cancellationToken);
        var plans = RestorePlan.Make(spec, SelectVersioning(reader.Manifest), router.Map.Topology, router.Wall);
        if (spec.Replaces && plans[0].IsDefault)
        {
            plans[0] = RestorePlan.Clear(plans[0], router.Map.Topology);
        }

        RestorePlan.CheckAccess(reader.Manifest.Summary, BackupService.Of(router).StoreId, router.Access.Mode);
        RestorePlan.CheckVersions(plans, router.Map.Topology);
        foreach (var plan in plans.Where(static plan => plan.FillsExisting))
        {
            var existing = await router.Directory.OpenAsync(plan.Spec.Name, cancellationToken);
            if (await existing.Statistics.GetUsageAsync(cancellationToken) is not { Records: 0, Files: 0 })
            {
                throw RestorePlan.IsNotEmpty(plan, spec);
            }
        }

        try
        {
            router.Status.Restores.Check([.. plans.Where(static plan => !plan.IsResumed && !plan.FillsExisting).Select(static plan => plan.Spec)]);
        }
        catch (StoreException refusal)
        {
            var advice = spec.UsesDefaultPlacement ? string.Empty : " If this store has other datacenters than the original, add --default-placement.";
            throw new StoreException(refusal.Code, $"{refusal.Message}{advice} Nothing was restored.", innerException: refusal);
        }

        return plans;
    }

    public async Task RunAsync(RunningOperation operation, CancellationToken cancellationToken)
    {
        var contents = await VerifyAsync(await PlanAndCheckDefaultAsync(cancellationToken), operation, cancellationToken);
        _selectedVersioning = contents.Values.First().SelectedVersioning;
        var access = spec.Keyspace is null
            ? new AccessMerge(AccessRecords.ToTable(contents.Values.SelectMany(static each => each.SystemRecords).Where(IsAccessRecord)), spec.WithCredentials)
            : null;
        access?.Check(await router.Access.GetCurrentTableAsync(cancellationToken), router.Wall, router.Access.ReadMemory());

        // The store may have changed during the verification.
        var plans = await PlanAndCheckDefaultAsync(cancellationToken);
        try
        {
            await ChangeAsync(plans, contents, access, operation, cancellationToken);
        }
        catch (StoreException failure) when (plans.Exists(plan => router.Map.Topology.FindRestore(plan.Spec.Name) is not null))
        {
            throw new StoreException(
                failure.Code,
                $"{failure.Message} The keyspaces of the restore stay closed. Repeat it to continue, or give it up with 'ostore restore --abort'.",
                failure.IsTransient,
                failure);
        }
    }

    private static bool IsAccessRecord(StoreRecord record) => record.Key.Bytes.Span.StartsWith(AccessRecords.Prefix.Span);

    // A restore by prefix has one keyspace. Its rules name directories by their hashes, so only the verification can tell which of them it needs.
    private BackupManifest SelectVersioning(BackupManifest manifest) => spec.Prefix.IsEmpty ? manifest : manifest with
    {
        Keyspaces = [.. manifest.Keyspaces.Select(each => each with { Versioning = _selectedVersioning.Count > 0 ? _selectedVersioning.Encode() : null })],
    };

    // This wakes all buckets of the default keyspace, which can take longer than a request may.
    private async Task<List<KeyspaceRestore>> PlanAndCheckDefaultAsync(CancellationToken cancellationToken)
    {
        var plans = await PlanAsync(cancellationToken);
        return plans[0] is { IsDefault: true, IsResumed: false, Replaces: false, Clears: false }
            && await router.Statistics.GetUsageAsync(cancellationToken) is not { Records: 0, Files: 0 }
            ? throw RestorePlan.IsNotEmpty(plans[0], spec)
            : plans;
    }

    private async Task<Dictionary<string, VerifiedKeyspace>> VerifyAsync(List<KeyspaceRestore> plans, RunningOperation operation, CancellationToken token)
    {
        (operation.Step, operation.TotalRecords) = ("verifying", plans.Sum(static plan => plan.Source.Buckets.Sum(static bucket => bucket.Records)));
        Dictionary<string, VerifiedKeyspace> contents = [];
        foreach (var plan in plans)
        {
            var verified = contents[plan.Source.Name] = new VerifiedKeyspace(reader, plan.Source, spec);
            try
            {
                await verified.ReadAsync(records => Count(operation, records), token);
            }
            finally
            {
                await RecordDamageAsync(verified.Damage is { } damage ? DamageMarker.Of(damage, plan.Source.Name) : null, operation, token);
            }
        }

        return contents;
    }

    // The mark raises the alert, and keeps the next backup from reusing the damaged objects.
    private async Task RecordDamageAsync(DamageMarker? damage, RunningOperation operation, CancellationToken cancellationToken)
    {
        try
        {
            await (damage is null ? Task.CompletedTask : BackupCatalog.RecordDamageAsync(reader.Folder, spec.Backup, damage, cancellationToken));
        }
        catch (StoreException failure)
        {
            operation.AddNote(failure.Message);
        }
    }

    private async Task ChangeAsync(
        List<KeyspaceRestore> plans, Dictionary<string, VerifiedKeyspace> contents, AccessMerge? access, RunningOperation operation, CancellationToken token)
    {
        (operation.Step, operation.Records, operation.TotalRecords) = ("creating keyspaces", 0, contents.Values.Sum(static each => each.Records));
        List<(KeyspaceRestore Plan, RestoreChannel Channel, bool IsLoaded)> keyspaces = [];
        foreach (var plan in plans)
        {
            var channel = await CloseAsync(plan, contents[plan.Source.Name].RecordBytes, operation, token);
            keyspaces.Add((plan, channel, await BeginAsync(plan, channel, contents[plan.Source.Name].Highest, token)));
        }

        operation.Step = "loading";
        foreach (var (plan, channel, isLoaded) in keyspaces)
        {
            var (verified, loader) = (contents[plan.Source.Name], new KeyspaceLoader(reader, channel, records => Count(operation, records)));
            await (isLoaded ? Task.CompletedTask : loader.LoadAsync(plan, verified, token));
            Count(operation, isLoaded ? verified.Records : 0);
            Describe(plan, verified, loader.Expired).ForEach(operation.AddNote);
        }

        operation.Step = "opening";
        await (access is null ? Task.CompletedTask : AddUsersAsync(access, operation, token));
        foreach (var (plan, channel, _) in keyspaces)
        {
            await channel.FinishAsync(token);
            await RestoredIndexes.WaitAsync(channel.Router, operation.AddNote, token);
            await ApplySettingsAsync(plan, token);
        }

        await router.Status.Restores.OpenAsync([.. keyspaces.Select(static each => each.Channel.Mark)], token);
        await router.Directory.CatchUpWithTopologyAsync(token);
    }

    // A new keyspace lacks only its quotas. One that existed has its placement, and gets the other settings.
    private async Task ApplySettingsAsync(KeyspaceRestore plan, CancellationToken cancellationToken)
    {
        var policy = plan.IsDefault ? plan.Spec.Policy
            : plan.Spec.Policy with { Synchronous = null, Asynchronous = null, Witness = null, Acknowledge = null, Reads = null, FileCopies = null };
        var change = new KeyspaceWish(plan.Spec.Name) { MustExist = true, Policy = policy, ChangeVersions = plan.Spec.ChangeVersions };
        if (!plan.IsDefault && (plan.Replaces || (plan.IsResumed && spec.Replaces)))
        {
            await router.Status.PutKeyspaceAsync(
                change with { Policy = KeyspaceReplacement.ResetOthers(policy), ChangeVersions = _ => plan.Source.GetVersions() }, cancellationToken);
        }
        else if (plan.Spec != plan.LoadingSpec || plan.Spec.ChangeVersions is not null
            || ((plan.FillsExisting || plan.IsResumed || plan.IsDefault) && policy != new KeyspacePolicy()))
        {
            await router.Status.PutKeyspaceAsync(change, cancellationToken);
        }
    }

    /// <summary>Marks the keyspace, and creates or replaces it if necessary. If it grows, it gets enough buckets for its records.</summary>
    private async Task<RestoreChannel> CloseAsync(KeyspaceRestore plan, long bytes, RunningOperation operation, CancellationToken cancellationToken)
    {
        if (plan is { Replaces: true, IsDefault: true } && router.Map.Topology.FindRestore(KeyspaceId.Default) is { } other)
        {
            // The keyspace stays closed until the new mark takes the place of the other one.
            await RestoreAbort.UnloadAsync(new RestoreChannel(router, other), cancellationToken);
        }
        else if (plan is { IsResumed: false } and ({ IsDefault: true } or { FillsExisting: true }))
        {
            await new TargetDoubling(router, plan.Spec, operation.AddNote).RunAsync(bytes, cancellationToken);
        }

        var keyspace = plan.LoadingSpec;
        keyspace = keyspace with { BucketsInUse = keyspace.BucketsInUse is { } n ? RestorePlan.CountBucketsFor(n, bytes, keyspace.Policy, default) : null };
        var (backup, source) = (spec.MarkedBackup, plan.Source.Name);
        var mark = await (plan switch
        {
            { Replaces: true, IsDefault: false } => new KeyspaceReplacement(router, backup, source).RunAsync(keyspace, cancellationToken),
            { Clears: true, IsResumed: false } => router.Status.Restores.MarkReplacedAsync(keyspace.Name, backup, source, cancellationToken),
            _ => router.Status.Restores.MarkAsync(keyspace, backup, source, cancellationToken),
        });
        await router.Directory.CatchUpWithTopologyAsync(cancellationToken);
        return new RestoreChannel(await router.Directory.OpenAsync(plan.Spec.Name, cancellationToken), mark);
    }

    /// <returns>Whether an earlier attempt has loaded everything.</returns>
    private async Task<bool> BeginAsync(KeyspaceRestore plan, RestoreChannel channel, Revision highest, CancellationToken cancellationToken)
    {
        var outcome = await channel.BeginAsync(highest, plan.Clears, cancellationToken);
        if (outcome == RestoreOutcome.NotEmpty && plan is { Clears: true } or { IsDefault: true, IsResumed: true })
        {
            // This attempt or an earlier one may have emptied some buckets, so the keyspace stays closed.
            throw RestorePlan.IsNotEmpty(plan, spec);
        }

        if (outcome == RestoreOutcome.NotEmpty)
        {
            // A caller wrote to the keyspace just before it was closed. No keyspace has been deleted or loaded yet.
            await new RestoreAbort(router).EmptyAsync(channel, cancellationToken);
            await router.Directory.CatchUpWithTopologyAsync(cancellationToken);
            throw RestorePlan.IsNotEmpty(plan, spec);
        }

        return outcome == RestoreOutcome.Complete;
    }

    private async Task AddUsersAsync(AccessMerge access, RunningOperation operation, CancellationToken cancellationToken)
    {
        var notes = access.Describe(await router.Access.GetCurrentTableAsync(cancellationToken), router.Wall).ToList();
        for (var hasMore = true; hasMore;)
        {
            hasMore = await TableWriter.CommitAsync(router.Access, table => access.PlanNext(table, router.Wall), WriteTimeout, cancellationToken);
        }

        if (notes.Count > 0 && router.Access.Mode != AccessMode.On)
        {
            notes.Add("A restore does not change the access mode, and this store serves every caller. To enforce the rights, run 'ostore access mode on'.");
        }

        notes.ForEach(operation.AddNote);
    }

    private static List<string> Describe(KeyspaceRestore plan, VerifiedKeyspace contents, long expired)
    {
        var name = plan.Spec.Name;
        List<string> notes =
        [
            $"Keyspace {name}: restored {contents.Records - expired} records and files"
                + (expired > 0 ? $", and left out {expired} that have expired since the backup." : "."),
            .. contents.LostRanges.Select(range => $"Keyspace {name}: {range} are left out, because their chunk is damaged."),
            .. contents.IncompleteFiles.Order()
                .Select(file => $"Keyspace {name}: the file '{file.GetText()}' is left out, because it lacks blocks or they are damaged."),
        ];
        if (contents.FurtherIncompleteFiles > 0)
        {
            notes.Add($"Keyspace {name}: {contents.FurtherIncompleteFiles} more files are left out, because they lack intact blocks.");
        }

        if (contents.PausedBuckets > 0)
        {
            notes.Add(
                $"Keyspace {name}: the lifecycle rules of {contents.PausedBuckets} S3 buckets are paused, so that they do not delete restored files. " +
                "To resume them, put the lifecycle configuration of each bucket again.");
        }

        if (plan.FillsExisting)
        {
            notes.Add($"Keyspace {name} existed and was empty, so it keeps its buckets and its placement.");
        }

        if (plan.IsDefault && plan.Source.Policy is not { Synchronous: null, Asynchronous: null, FileCopies: null })
        {
            notes.Add($"The datacenters and file copies of {plan.Source.Name} are left out, because the keyspace {Keyspace.DefaultName} keeps its placement.");
        }

        return notes;
    }

    private void Count(RunningOperation operation, long records)
    {
        lock (_gate)
        {
            operation.Records += records;
        }
    }
}
