using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup.Cuts;
using OrleansStore.Backup.Operations;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Backup.Rescues;

/// <summary>Saves what the surviving datacenters have, as a backup without a cut. It needs no majority, and changes nothing in the store.</summary>
internal sealed class RescueRun
{
    private const int ParallelCopies = 4;

    private readonly KeyspaceRouter _router;
    private readonly BackupReader? _filling;
    private readonly PlacementMap _map;
    private readonly SurvivorReader _survivors;
    private readonly List<KeyspaceStatus> _keyspaces;

    /// <param name="router">The router of the default keyspace.</param>
    /// <param name="filling">An earlier backup of this store for the buckets without a survivor; null for none.</param>
    public RescueRun(KeyspaceRouter router, BackupReader? filling)
    {
        var map = router.Map;
        (_router, _filling, _map, _survivors) = (router, filling, map, new SurvivorReader(router, map));
        _keyspaces =
        [
            .. _map.Topology.Keyspaces.Select(keyspace => KeyspaceStatus.Of(_map.Topology, keyspace)).Prepend(KeyspaceStatus.Of(_map.Topology, null))
                .Where(static keyspace => !keyspace.IsDeleting),
        ];
    }

    /// <summary>Reports what survives, and then saves it.</summary>
    /// <param name="operation">Receives the report.</param>
    /// <param name="startWriter">Starts the backup; null for a dry run, which reports every bucket instead.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    public async Task RunAsync(RunningOperation operation, Func<CancellationToken, Task<BackupWriter>>? startWriter, CancellationToken cancellationToken)
    {
        operation.Step = "surveying";
        List<string> notes = [.. _keyspaces.Where(static each => each.RestoringFrom is not null).Select(static each =>
            $"Keyspace {each.Name} is left out, because it was being restored from the backup {each.RestoringFrom}.")];
        _keyspaces.RemoveAll(static keyspace => keyspace.RestoringFrom is not null);
        var buckets = await SurveyAsync(cancellationToken);
        var transactions = await TransactionDecisions.MakeAsync(_survivors, buckets, cancellationToken);
        var report = new RescueReport(_map.Topology, buckets, _filling?.Manifest.Summary.Id);
        notes.InsertRange(0, report.Summarize([.. _map.Topology.Silos.Where(each => !_router.Environment.Client.IsReachable(each.Id))], transactions));
        notes.ForEach(operation.AddNote);
        if (startWriter is null)
        {
            report.ListBuckets().ToList().ForEach(operation.AddNote);
            return;
        }

        var writer = await startWriter(cancellationToken);
        notes.ForEach(writer.AddNote);
        foreach (var excluded in _keyspaces.FindAll(keyspace => writer.Excluded.Contains(keyspace.Name)))
        {
            operation.AddNote($"Keyspace {excluded.Name} is NOT saved, because the target excludes it. Rescue it to another target, or export it.");
            _keyspaces.Remove(excluded);
            buckets.RemoveAll(bucket => bucket.Keyspace == excluded.Name);
        }

        (writer.EnforcesRights, writer.UsesRelativeExpiries) = (_router.Access.Mode == AccessMode.On, true);
        (operation.Step, operation.Backup) = ("copying", writer.Id);
        operation.FollowRecords(() => writer.Records);
        try
        {
            var described = _keyspaces.Select(
                keyspace => BackupRunner.Describe(_map.Topology, keyspace, buckets.Count(bucket => bucket.Id.Keyspace == keyspace.Id)));
            writer.Begin(_router.Time.GetUtcNow(), _map.Topology.Epoch.Value, described);
            foreach (var keyspace in buckets.GroupBy(static bucket => bucket.Keyspace))
            {
                foreach (var note in await CopyAsync(keyspace.Key, [.. keyspace], transactions, writer, cancellationToken))
                {
                    operation.AddNote(note);
                    writer.AddNote(note);
                }
            }

            await writer.CommitAsync(cancellationToken);
        }
        catch (StoreException)
        {
            await writer.AbandonAsync(cancellationToken);
            throw;
        }
    }

    private async Task<List<SurvivingBucket>> SurveyAsync(CancellationToken cancellationToken)
    {
        List<SurvivingBucket> buckets = [];
        foreach (var keyspace in _keyspaces)
        {
            var saved = _filling?.Manifest.Keyspaces.FirstOrDefault(each => each.Id == keyspace.Id.Value);
            buckets.AddRange(await new KeyspaceSurvey(_survivors, _map.In(keyspace.Id)!, keyspace.Name, saved).RunAsync(cancellationToken));
        }

        return buckets;
    }

    /// <returns>The notes for the operator.</returns>
    private async Task<List<string>> CopyAsync(
        string keyspace, List<SurvivingBucket> buckets, TransactionDecisions transactions, BackupWriter writer, CancellationToken cancellationToken)
    {
        var blocks = new BlockReader(await _router.Directory.OpenAsync(keyspace, cancellationToken)) { UsesOnlySurvivors = true };
        var leases = new LeasedRecords(
            key => buckets.Find(bucket => bucket.Contains(key)) is { Log: not null } home ? home.Id : null,
            (id, after) => buckets.Where(bucket => bucket.Id == id).ToAsyncEnumerable()
                .SelectMany(home => _survivors.ListAsync(home, transactions.CommitsOf(home.Holder), after, static _ => { }, cancellationToken)));
        var (copier, changing) = (new BucketCopier(blocks, leases, writer.IsEncrypted, _router.Wall), 0);
        await Workers.ForEachAsync(buckets, ParallelCopies, CopyBucketAsync, cancellationToken);
        List<string> notes = [];
        if (changing > 0)
        {
            notes.Add($"Keyspace {keyspace}: {changing} buckets still took writes while they were copied, so each may have a part of a transaction.");
        }

        if (!blocks.Unreadable.IsEmpty)
        {
            notes.Add($"LOST: up to {blocks.Unreadable.Count} files of the keyspace {keyspace} have a block without a surviving copy. A restore names them.");
        }

        return notes;

        async Task CopyBucketAsync(SurvivingBucket bucket, CancellationToken token)
        {
            using var target = writer.OpenBucket(
                bucket.Id with { Number = bucket.Range.Position }, new BucketPosition(0, bucket.Log?.Last.Value ?? 0, bucket.Revision.Value));
            HashSet<Revision> revisions = [];
            if (bucket.Filling is not null)
            {
                await CopyAsync(_filling!, bucket, target, writer.IsEncrypted, token);
            }
            else if (bucket.Log is not null)
            {
                var commits = transactions.CommitsOf(bucket.Holder);
                await copier.CopyAsync(
                    after => _survivors.ListAsync(bucket, commits, after, revision => revisions.Add(revision), token).Where(bucket.Contains), target, token);
                if (await _survivors.CountSplitsAsync(bucket, token) != bucket.Splits)
                {
                    throw new StoreException(ErrorCode.Unavailable, $"Bucket {bucket} has split while it was copied. Try again.", isTransient: true);
                }
            }

            Interlocked.Add(ref changing, revisions.Count > 1 ? 1 : 0);
            await target.CompleteAsync(token);
        }
    }

    private static async Task CopyAsync(BackupReader reader, SurvivingBucket bucket, BucketWriter target, bool withCredentials, CancellationToken token)
    {
        await foreach (var chunk in reader.ReadAsync(bucket.Filling!, token))
        {
            foreach (var (record, blob) in chunk.Where(each => bucket.Contains(each.Record) && BackupContents.Includes(each.Record, withCredentials)))
            {
                await (blob is null ? target.AddAsync(record, token) : target.AddAsync(record, async stop => await reader.ReadBlobAsync(blob, stop), token));
            }
        }
    }
}
