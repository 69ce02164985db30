using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>Writes one backup. Several buckets may be written at the same time, on any threads.</summary>
internal sealed class BackupWriter
{
    private const int MaxNotes = 1000;

    // Records change between runs, so the chunks of a schedule that keeps failing would fill the target.
    private const int MaxRunsWithChunks = 3;

    private readonly StoreFolder _folder;
    private readonly ObjectUploader _uploader;
    private readonly BackupId _base;
    private readonly ParentCheck? _check;
    private readonly UnfinishedRuns _unfinished;
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, BackupBucket> _previous = [];
    private readonly Dictionary<uint, int> _previousCounts = [];
    private readonly List<string> _notes = [];
    private Attempt? _attempt;
    private bool _mayBePublished;

    private BackupWriter(StoreFolder folder, BackupId id, ObjectCodec codec, ParentBackup? parent, UnfinishedRuns unfinished)
    {
        (_folder, Id, _check, _unfinished) = (folder, id, parent?.Check, unfinished);
        _base = parent?.Manifest.Summary.Base ?? unfinished.Runs.FirstOrDefault(id);
        _uploader = new ObjectUploader(folder, id, codec, unfinished);
        foreach (var keyspace in parent?.Manifest.Keyspaces ?? [])
        {
            _previousCounts[keyspace.Id] = keyspace.BucketCount;
            foreach (var bucket in keyspace.Buckets)
            {
                _previous[IdOf(keyspace, bucket.Number)] = bucket;
            }
        }
    }

    public BackupId Id { get; }

    public bool IsEncrypted => _uploader.Codec.KeyId is not null;

    /// <summary>The number of records in the buckets that are done.</summary>
    public long Records => _attempt?.Records ?? 0;

    public long WrittenBytes => _uploader.WrittenBytes;

    /// <inheritdoc cref="ObjectUploader.ResumedBytes"/>
    public long ResumedBytes => _uploader.ResumedBytes;

    /// <summary>The names of the keyspaces that the run is to leave out.</summary>
    public IReadOnlyList<string> Excluded { get; set; } = [];

    private Attempt Current => _attempt ?? throw new InvalidOperationException("The backup has not begun.");

    /// <summary>Chooses the backup whose objects the run reuses, and announces the run to later pruners.</summary>
    /// <remarks>The caller must confirm its lock after this call, so that every later holder of the lock sees the announcement.</remarks>
    /// <exception cref="StoreException">The target fails, or has a backup that is not older than <paramref name="id"/>.</exception>
    public static Task<BackupWriter> StartAsync(StoreFolder folder, BackupId id, CancellationToken cancellationToken) =>
        StartAsync(folder, id, int.MaxValue, cancellationToken);

    /// <summary>Starts a run that remembers a limited number of the objects of unfinished runs.</summary>
    public static async Task<BackupWriter> StartAsync(StoreFolder folder, BackupId id, int maxResumedObjects, CancellationToken cancellationToken)
    {
        var codec = ObjectCodec.ForWriting(folder.Keys);
        var existing = await folder.ListIdsAsync(Area.Manifests, cancellationToken);
        RequireNewest(folder, id, existing);
        if (existing.Contains(id) || await folder.ExistsAsync($"{Area.Runs}/{id}", cancellationToken))
        {
            throw new StoreException(ErrorCode.Unavailable, $"Another run has the id {id}. Try again in a second.", isTransient: true);
        }

        var (parent, obstacle) = id.IsRescue || existing is [] or [.., { IsRescue: true }]
            ? default
            : await ParentBackup.ChooseAsync(folder, existing[^1], codec, cancellationToken);
        await folder.WriteTextAsync($"{Area.Runs}/{id}", parent?.Manifest.Summary.Id.ToString() ?? "full", cancellationToken);
        var unfinished = new UnfinishedRuns(folder, codec, maxResumedObjects);
        await unfinished.ReadAsync(existing.LastOrDefault().Sequence, id.Sequence, cancellationToken);
        var writer = new BackupWriter(folder, id, codec, parent, unfinished);
        if (parent?.Check.Lost.Count is > 0 and var lost)
        {
            writer.AddNote($"Backup {existing[^1]} is damaged: {lost} of its objects are missing or altered. This backup does not depend on them.");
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
                _previous[id] = bucket;
            }

            _attempt = new Attempt(time, epoch, [.. keyspaces], new ManifestLimit(_folder.MemoryBytes));
            Array.ForEach(_attempt.Keyspaces, FollowSplits);
        }
    }

    /// <summary>Returns the position at which a bucket can be reused, or null if it must be read.</summary>
    public BucketPosition? PreviousPosition(BucketId bucket)
    {
        lock (_gate)
        {
            return _previous.GetValueOrDefault(bucket) is { Position.HadPrepared: false } previous
                && _check?.AffectedChunks.Overlaps(previous.Chunks.Select(chunk => chunk.Object)) != true ? previous.Position : null;
        }
    }

    /// <summary>Takes a bucket over from the previous backup if its log still ends at the same entry.</summary>
    public bool TryReuse(BucketId bucket, ulong origin, ulong index)
    {
        lock (_gate)
        {
            if (PreviousPosition(bucket) is not { } position || position.Origin != origin || position.Index != index)
            {
                return false;
            }

            Current.Reset(bucket);
            Current.Grow(bucket, _previous[bucket].Chunks.Sum(ManifestLimit.SizeOf));
            Current.Add(bucket, _previous[bucket]);
            return true;
        }
    }

    /// <summary>Starts to write a bucket. If the result is disposed before it is complete, the bucket can be opened again.</summary>
    public BucketWriter OpenBucket(BucketId bucket, BucketPosition position)
    {
        lock (_gate)
        {
            // A bucket that completes after the next Begin is added to the attempt that was given up.
            var attempt = Current;
            attempt.Reset(bucket);
            return new BucketWriter(_uploader, _previous.GetValueOrDefault(bucket)?.Chunks ?? [], _check?.Lost ?? new(), Count, Complete);

            void Count(ChunkReference chunk)
            {
                lock (_gate)
                {
                    attempt.Grow(bucket, ManifestLimit.SizeOf(chunk));
                }
            }

            void Complete(IReadOnlyList<ChunkReference> chunks)
            {
                lock (_gate)
                {
                    attempt.Add(bucket, new BackupBucket(bucket.Number, position) { Chunks = chunks });
                }
            }
        }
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
    public void AddOmission(string description)
    {
        lock (_gate)
        {
            if (++Current.OmissionCount <= MaxNotes)
            {
                Current.Omissions.Add(description);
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
        await _folder.WriteAsync(name, ManifestFormat.Encode(manifest, _uploader.Codec), cancellationToken);
        try
        {
            // If a later run finished first, it may have pruned the objects of this one.
            await RequireObjectsAsync(cancellationToken);
            await _folder.ReadManifestAsync(Id, cancellationToken);
        }
        catch (StoreException failure) when (failure.Code is ErrorCode.LockLost or ErrorCode.BackupDamaged)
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
        if (!Id.IsRescue && others.Exists(other => other.Sequence > Id.Sequence))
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

    private static BucketId IdOf(BackupKeyspace keyspace, uint number) => new(number) { Keyspace = new KeyspaceId(keyspace.Id) };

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
        var hasMarker = await _folder.ExistsAsync($"{Area.Runs}/{Id}", cancellationToken);
        var existing = await _folder.ListIdsAsync(Area.Manifests, cancellationToken);
        RequireNewest(_folder, Id, existing);
        if (ResumedBytes > 0 && existing.Exists(other => other != Id && other.Sequence >= _unfinished.Runs[0].Sequence))
        {
            throw new StoreException(ErrorCode.LockLost, $"Backup {Id} was given up, because a run that it continued has finished after all. Try again.");
        }

        // Pruning removes the marker only after it has seen the manifest. Other backups may be gone by then, so the manifest must stay.
        if (!hasMarker && !_mayBePublished)
        {
            throw new StoreException(
                ErrorCode.BackupDamaged, $"Backup {Id} was given up, because its objects have vanished from {_folder.Location}. Check that it is mounted.");
        }
    }

    /// <summary>After a split, each bucket must be read again, but it finds its blobs in the previous bucket that had its hashes.</summary>
    private void FollowSplits(BackupKeyspace keyspace)
    {
        var before = _previousCounts.GetValueOrDefault(keyspace.Id, keyspace.BucketCount);
        _previousCounts[keyspace.Id] = keyspace.BucketCount;
        if (before != keyspace.BucketCount)
        {
            var sources = Enumerable.Range(0, before).Select(number => _previous.GetValueOrDefault(IdOf(keyspace, (uint)number))).ToList();
            for (uint number = 0; number < keyspace.BucketCount; number++)
            {
                var chunks = sources[(int)(number * before / keyspace.BucketCount)]?.Chunks ?? [];
                _previous[IdOf(keyspace, number)] = new BackupBucket(number, Position: default) { Chunks = chunks };
            }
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
                    Buckets = [.. Enumerable.Range(0, keyspace.BucketCount).Select(number => attempt.Get(IdOf(keyspace, (uint)number)))],
                }),
            ];
            var buckets = keyspaces.SelectMany(keyspace => keyspace.Buckets).ToList();
            var summary = new BackupSummary
            {
                Id = Id,
                Store = _folder.Store,
                Base = _base,
                Time = attempt.Time,
                KeyId = _uploader.Codec.KeyId,
                Keyspaces = [.. keyspaces.Select(keyspace => keyspace.Name)],
                Records = buckets.Sum(bucket => bucket.Records),
                Bytes = buckets.Sum(bucket => bucket.Bytes),
                StoredBytes = buckets.Sum(bucket => bucket.StoredBytes),
                WrittenBytes = WrittenBytes,
                Omissions = attempt.OmissionCount > 0 ? attempt.OmissionCount : null,
                Excluded = Excluded.Count > 0 ? Excluded : null,
            };
            return new BackupManifest(summary, attempt.Epoch, keyspaces, [.. _notes, .. attempt.Omissions]);
        }
    }

    private sealed record Attempt(DateTimeOffset Time, ulong Epoch, BackupKeyspace[] Keyspaces, ManifestLimit Limit)
    {
        // The estimated share of each bucket in the manifest, and their sum.
        private readonly Dictionary<BucketId, long> _shares = [];
        private long _manifestBytes;

        public Dictionary<BucketId, BackupBucket> Buckets { get; } = [];

        public long Records { get; private set; }

        public List<string> Omissions { get; } = [];

        public int OmissionCount { get; set; }

        public void Add(BucketId id, BackupBucket bucket)
        {
            Records += bucket.Records - (Buckets.GetValueOrDefault(id)?.Records ?? 0);
            Buckets[id] = bucket;
        }

        /// <summary>Counts a bucket as empty, because it is written from its start.</summary>
        public void Reset(BucketId id) => Grow(id, ManifestLimit.BucketBytes - _shares.GetValueOrDefault(id));

        public void Grow(BucketId id, long bytes)
        {
            _shares[id] = _shares.GetValueOrDefault(id) + bytes;
            Limit.RequireWritable(_manifestBytes += bytes);
        }

        public BackupBucket Get(BucketId id) => Buckets.GetValueOrDefault(id) ?? throw new InvalidOperationException($"Bucket {id} is not in the backup.");
    }
}
