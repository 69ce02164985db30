using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Reading;

namespace OrleansStore.Archive.Writing;

/// <summary>Writes one backup. Several buckets may be written at the same time, on any threads.</summary>
internal sealed class BackupWriter
{
    private const int MaxNotes = 1000;

    // Records change between runs, so the chunks of a schedule that keeps failing would fill the target.
    private const int MaxRunsWithChunks = 3;

    private readonly StoreFolder _folder;
    private readonly ObjectUploader _uploader;
    private readonly BackupSummary? _parent;
    private readonly NumberSet<BackupId> _lost;
    private readonly UnfinishedRuns _unfinished;
    private readonly ChunkCache _previousChunks;
    private readonly Lock _gate = new();
    private readonly PreviousBuckets _previous;
    private readonly List<string> _notes = [];
    private Attempt? _attempt;
    private bool _mayBePublished;

    private BackupWriter(StoreFolder folder, BackupId id, RunOptions options, ObjectCodec codec, ParentBackup? parent, UnfinishedRuns unfinished)
    {
        (_folder, Id, Options, _unfinished) = (folder, id, options, unfinished);
        (_parent, _lost, _previous) = (parent?.Manifest.Summary, parent?.Check?.Lost ?? new(), new PreviousBuckets(parent));
        _uploader = new ObjectUploader(folder, id, codec, unfinished);
        _previousChunks = new ChunkCache(_uploader.Files, folder.MemoryBytes);
    }

    public BackupId Id { get; }

    public RunOptions Options { get; }

    /// <inheritdoc cref="StoreFolder.MemoryBytes"/>
    public long MemoryBytes => _folder.MemoryBytes;

    public bool IsEncrypted => _uploader.Codec.KeyId is not null;

    /// <summary>The number of records in the buckets that are done.</summary>
    public long Records => _attempt?.Records ?? 0;

    public long WrittenBytes => _uploader.WrittenBytes;

    /// <inheritdoc cref="ObjectUploader.ResumedBytes"/>
    public long ResumedBytes => _uploader.ResumedBytes;

    /// <summary>The names of the keyspaces that the run is to leave out.</summary>
    public IReadOnlyList<string> Excluded { get; set; } = [];

    /// <summary>Whether the store has access control on.</summary>
    public bool EnforcesRights { get; set; }

    /// <summary>Whether an early expiry of its records is a <see cref="Chunks.RelativeExpiry"/>.</summary>
    public bool UsesRelativeExpiries { get; set; }

    /// <summary>The time at which all buckets were done. A frequent schedule rests after a long run.</summary>
    public DateTimeOffset? Ended { get; set; }

    private Attempt Current => _attempt ?? throw new InvalidOperationException("The backup has not begun.");

    /// <summary>Chooses the backup whose objects the run reuses, and announces the run to later pruners.</summary>
    /// <remarks>The caller must confirm its lock after this call, so that every later holder of the lock sees the announcement.</remarks>
    /// <exception cref="StoreException">The target fails, or has a backup that is not older than <paramref name="id"/>.</exception>
    public static Task<BackupWriter> StartAsync(StoreFolder folder, BackupId id, CancellationToken cancellationToken) =>
        StartAsync(folder, id, new RunOptions(), cancellationToken);

    /// <inheritdoc cref="StartAsync(StoreFolder, BackupId, CancellationToken)"/>
    public static async Task<BackupWriter> StartAsync(StoreFolder folder, BackupId id, RunOptions options, CancellationToken cancellationToken)
    {
        var codec = ObjectCodec.ForWriting(folder.Keys);
        var existing = options.Newest is { } known ? [known.Summary.Id] : await folder.ListIdsAsync(Area.Manifests, cancellationToken);
        RequireNewest(folder, id, existing);
        if (existing.Contains(id) || (options.Newest is null && await folder.ExistsAsync($"{Area.Runs}/{id}", cancellationToken)))
        {
            throw new StoreException(ErrorCode.Unavailable, $"Another run has the id {id}. Try again in a second.", isTransient: true);
        }

        var (parent, obstacle) = id.IsRescue || options.IsFull || existing is [] or [.., { IsRescue: true }]
            ? default
            : await ParentBackup.ChooseAsync(folder, existing[^1], codec, options, cancellationToken);
        await folder.WriteTextAsync($"{Area.Runs}/{id}", parent?.Manifest.Summary.Id.ToString() ?? "full", cancellationToken);
        var unfinished = new UnfinishedRuns(folder, codec, options.MaxResumedObjects);
        await (options.Newest is null ? unfinished.ReadAsync(existing.LastOrDefault().Sequence, id.Sequence, cancellationToken) : Task.CompletedTask);
        var writer = new BackupWriter(folder, id, options, codec, parent, unfinished);
        if (writer._lost.Count is > 0 and var lost)
        {
            writer.AddNote($"Backup {existing[^1]} is not usable as a whole: {lost} of its objects are lost or unreadable. This backup does not need them.");
        }

        if (obstacle is not null)
        {
            writer.AddNote($"This is a full backup, because {obstacle}");
        }

        return writer;
    }

    /// <summary>Sets the cut. A later call starts over with another cut, and reuses what was written for the earlier one.</summary>
    public void Begin(DateTimeOffset time, ulong epoch, IEnumerable<BackupKeyspace> keyspaces)
    {
        lock (_gate)
        {
            foreach (var (id, bucket) in _attempt?.Buckets ?? [])
            {
                _previous.Replace(id, bucket);
            }

            _attempt = new Attempt(time, epoch, [.. keyspaces], new ManifestLimit(_folder.MemoryBytes));
            Array.ForEach(_attempt.Keyspaces, _previous.FollowSplits);
        }
    }

    /// <summary>Takes a bucket over from the previous backup if its log still ends at the same entry.</summary>
    public bool TryReuse(BucketId bucket, ulong origin, ulong index)
    {
        lock (_gate)
        {
            if (_previous.FindIntact(bucket, origin) is not { Position.HadPrepared: false } previous || previous.Position.Index != index
                || (previous.Layers is not null && LayerRules.IsTooOld(previous, Current.Time)))
            {
                return false;
            }

            Current.Add(bucket, previous);
            return true;
        }
    }

    /// <summary>Returns a bucket of the previous backup if it may get a layer, and otherwise null.</summary>
    public BackupBucket? FindBase(BucketId bucket, ulong origin)
    {
        lock (_gate)
        {
            return _previous.FindIntact(bucket, origin) is { } previous && !LayerRules.IsTooOld(previous, Current.Time) ? previous : null;
        }
    }

    /// <summary>Starts to write a whole bucket. If the result is disposed before it is complete, the bucket can be opened again.</summary>
    public BucketWriter OpenBucket(BucketId bucket, BucketPosition position) => Open(bucket, new BackupBucket(bucket.Number, position), ReadUnlessDamagedAsync);

    /// <summary>Starts to add a layer to a bucket that <see cref="FindBase"/> has returned. It can be given up like a whole one.</summary>
    public LayerWriter OpenLayer(BucketId bucket, BucketPosition position, BackupBucket previous, int changedKeys)
    {
        var kept = LayerRules.CountKeptLayers(previous, changedKeys);
        var start = new BackupBucket(bucket.Number, position) { Chunks = previous.Chunks, Layers = kept > 0 ? [.. previous.Layers!.Take(kept)] : null };
        var keyspace = Current.Keyspaces.First(each => each.Id == bucket.Keyspace.Value).Name;
        ChunkReader read = (chunks, index, token) => ReadPreviousAsync(keyspace, chunks, index, token);
        return new LayerWriter(Open(bucket, start, read), previous, read);
    }

    /// <summary>Adds a remark for the operator to the manifest. Remarks after the first thousand are dropped.</summary>
    public void AddNote(string note)
    {
        lock (_gate)
        {
            if (_notes.Count < MaxNotes)
            {
                _notes.Add(_notes.Count == MaxNotes - 1 ? "Further notes were left out." : note);
            }
        }
    }

    /// <summary>Marks the backup of the current cut as partial. The manifest describes the first thousand omissions, and counts all.</summary>
    public void AddOmission(string keyspace, string description)
    {
        lock (_gate)
        {
            Current.PartialKeyspaces.Add(keyspace);
            if (++Current.OmissionCount <= MaxNotes)
            {
                Current.Omissions.Add(description);
            }
        }
    }

    /// <summary>Reports that a bucket keeps being copied whole, because its history does not reach back to the previous backup.</summary>
    public void ReportShortHistory(string keyspace, uint bucket)
    {
        lock (_gate)
        {
            if (Current.ShortHistory.Add(keyspace))
            {
                AddNote($"Bucket {bucket} and maybe others of the keyspace {keyspace} keep being copied whole, because their history does not reach back to " +
                    "the previous backup. Raise its historyBytes.");
            }
        }
    }

    /// <summary>Writes the manifest and reads it back. From then on the backup exists.</summary>
    /// <exception cref="InvalidOperationException">A bucket is not done.</exception>
    /// <exception cref="StoreException">The target fails, or a later run has finished first.</exception>
    public async Task<BackupManifest> CommitAsync(CancellationToken cancellationToken)
    {
        await _uploader.DrainAsync();
        var manifest = BuildManifest();
        var name = $"{Area.Manifests}/{Id}";
        await RequireObjectsAsync(cancellationToken);
        _mayBePublished = true;
        var stored = ManifestFormat.Encode(manifest, _uploader.Codec);
        await _folder.WriteAsync(name, stored, cancellationToken);
        try
        {
            // If a later run finished first, it may have pruned the objects of this one.
            await RequireObjectsAsync(cancellationToken);
            manifest = await _folder.ReadBackAsync(Id, stored.Length, _uploader.Codec, cancellationToken);
        }
        catch (StoreException failure) when (failure.Code == ErrorCode.LockLost || StoreFolder.IsUnusable(failure))
        {
            // The objects stay, because the later run may have seen this manifest and reused them.
            await _folder.DeleteAsync(name, cancellationToken);
            throw;
        }

        await _folder.DeleteAsync($"{Area.Runs}/{Id}", cancellationToken);
        return manifest;
    }

    /// <summary>Ends a run that failed, and leaves its objects for the next one.</summary>
    public async Task SuspendAsync(CancellationToken cancellationToken)
    {
        await _uploader.DrainAsync();
        if (!await HasAsync(Area.Blobs) && (_unfinished.Runs.Count >= MaxRunsWithChunks || !await HasAsync(Area.Chunks)))
        {
            await AbandonAsync(cancellationToken);
        }

        async Task<bool> HasAsync(string area)
        {
            await using var names = _folder.ListAsync($"{area}/{Id}", cancellationToken).GetAsyncEnumerator(cancellationToken);
            return await names.MoveNextAsync();
        }
    }

    /// <summary>Deletes the objects of a run that failed, unless its manifest may have been written or a later run may reuse them.</summary>
    public async Task AbandonAsync(CancellationToken cancellationToken)
    {
        await _uploader.DrainAsync();
        if (_mayBePublished)
        {
            return;
        }

        // A later run writes its marker before it looks for this one. So either it reuses nothing, or it is found here.
        await _folder.DeleteAsync($"{Area.Runs}/{Id}", cancellationToken);
        List<BackupId> others = [.. await _folder.ListIdsAsync(Area.Runs, cancellationToken), .. await _folder.ListIdsAsync(Area.Manifests, cancellationToken)];
        if (!Id.IsRescue && others.Exists(other => other.Sequence > Id.Sequence && !other.IsPin))
        {
            return;
        }

        foreach (var area in (string[])[Area.Chunks, Area.Blobs])
        {
            await foreach (var name in _folder.ListAsync($"{area}/{Id}", cancellationToken))
            {
                await _folder.DeleteAsync(name, cancellationToken);
            }
        }
    }

    private static void RequireNewest(StoreFolder folder, BackupId id, List<BackupId> existing)
    {
        if (!id.IsRescue && existing.FindLast(other => other != id && other.Sequence >= id.Sequence) is { IsRescue: false } later)
        {
            throw new StoreException(
                ErrorCode.LockLost,
                $"Backup {id} was given up, because {folder.Location} already has the later backup {later}. If the store's data folders were replaced by " +
                "older copies, call POST /v1/revisions/advance once, and then try again.");
        }
    }

    /// <summary>Throws if objects of this run may have been pruned, or may be on a volume that is no longer mounted.</summary>
    private async Task RequireObjectsAsync(CancellationToken cancellationToken)
    {
        // An idle run has no objects of its own to lose.
        var hasMarker = _mayBePublished || (Options.Newest is not null && WrittenBytes == 0)
            || await _folder.ExistsAsync($"{Area.Runs}/{Id}", cancellationToken);
        var existing = ResumedBytes == 0 && Options.HasLockAsync is { } hasLock && await hasLock(cancellationToken)
            ? []
            : await _folder.ListIdsAsync(Area.Manifests, cancellationToken);
        RequireNewest(_folder, Id, existing);
        if (ResumedBytes > 0 && existing.Exists(other => other != Id && other.Sequence >= _unfinished.Runs[0].Sequence))
        {
            throw new StoreException(ErrorCode.LockLost, $"Backup {Id} was given up, because a run that it continued has finished after all. Try again.");
        }

        // Pruning removes the marker only after it has seen the manifest. Other backups may be gone by then, so the manifest must stay.
        if (!hasMarker)
        {
            throw new StoreException(
                ErrorCode.BackupDamaged, $"Backup {Id} was given up, because its objects have vanished from {_folder.Location}. Check that it is mounted.");
        }
    }

    private BucketWriter Open(BucketId id, BackupBucket start, ChunkReader readPrevious)
    {
        lock (_gate)
        {
            // A bucket that completes after the next Begin is added to the attempt that was given up.
            var attempt = Current;
            attempt.Reset(id, start);
            return new BucketWriter(_uploader, start, _previous.LevelsOf(id), _lost, readPrevious, Count, Complete);

            void Count(ChunkReference chunk)
            {
                lock (_gate)
                {
                    attempt.Grow(id, ManifestLimit.SizeOf(chunk));
                }
            }

            void Complete(BackupBucket bucket)
            {
                lock (_gate)
                {
                    attempt.Add(id, bucket);
                }
            }
        }
    }

    private async Task<List<BackupRecord>> ReadUnlessDamagedAsync(IReadOnlyList<ChunkReference> chunks, int index, CancellationToken cancellationToken)
    {
        try
        {
            return await _uploader.Files.ReadChunkAsync(chunks[index], new byte[chunks[index].Object.Bytes], cancellationToken);
        }
        catch (StoreException damage) when (StoreFolder.IsUnusable(damage))
        {
            // A whole copy does not need the chunk. Its blobs are copied again, which also gives the new chunk another hash.
            return [];
        }
    }

    // A layer builds on the previous chunks, so their damage fails this run. The marker makes the next one a full backup.
    private async Task<List<BackupRecord>> ReadPreviousAsync(
        string keyspace, IReadOnlyList<ChunkReference> chunks, int index, CancellationToken cancellationToken)
    {
        try
        {
            return await _previousChunks.ReadAsync(chunks, index, cancellationToken);
        }
        catch (StoreException damage) when (damage.Code == ErrorCode.BackupDamaged && _parent is not null)
        {
            if (await _folder.ExistsAsync($"{Area.Manifests}/{_parent.Id}", cancellationToken))
            {
                await BackupCatalog.RecordDamageAsync(_folder, _parent.Id, DamageMarker.Of(damage, keyspace), cancellationToken);
            }

            throw;
        }
    }

    private BackupManifest BuildManifest()
    {
        lock (_gate)
        {
            var attempt = Current;
            BackupKeyspace[] keyspaces =
            [
                .. attempt.Keyspaces.Select(keyspace => keyspace with
                {
                    Buckets = [.. Enumerable.Range(0, keyspace.BucketCount).Select(number => attempt.Get(keyspace.IdOf((uint)number)))],
                }),
            ];
            var buckets = keyspaces.SelectMany(keyspace => keyspace.Buckets).ToList();
            var summary = new BackupSummary
            {
                Id = Id,
                Store = _folder.Store,
                Base = _parent?.Base ?? _unfinished.Runs.FirstOrDefault(Id),
                Time = attempt.Time,
                KeyId = _uploader.Codec.KeyId,
                Keyspaces = [.. keyspaces.Select(keyspace => keyspace.Name)],
                Records = buckets.Sum(bucket => bucket.Records),
                Bytes = buckets.Sum(bucket => bucket.Bytes),
                StoredBytes = buckets.Sum(bucket => bucket.StoredBytes),
                WrittenBytes = WrittenBytes,
                Omissions = attempt.OmissionCount > 0 ? attempt.OmissionCount : null,
                PartialKeyspaces = attempt.OmissionCount > 0 ? [.. attempt.PartialKeyspaces] : null,
                Excluded = Excluded.Count > 0 ? Excluded : null,
                IsAutomatic = Options.IsAutomatic ? true : null,
                EnforcesRights = EnforcesRights ? true : null,
                UsesRelativeExpiries = UsesRelativeExpiries ? true : null,
                ShortHistory = attempt.ShortHistory.Count > 0 ? [.. attempt.ShortHistory] : null,
            };
            summary = Options.IsFrequent ? summary with { Parent = _parent?.Id, Runner = Options.Runner ?? _parent?.Runner, Ended = Ended } : summary;
            return new BackupManifest(summary, attempt.Epoch, keyspaces, [.. _notes, .. attempt.Omissions]);
        }
    }
}
