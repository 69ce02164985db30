using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>Finds the objects of a backup that the next run must write again. It looks for all of them in a list, and reads a bounded share.</summary>
internal sealed class ParentCheck
{
    private const int MaxReads = 1000;
    private const int MaxFailedReads = 8;
    private const int ConcurrentReads = 4;

    private readonly ObjectFiles _files;
    private readonly SortedSet<string> _keyspaces = new(StringComparer.Ordinal);
    private readonly NumberSet<BackupId> _damaged = new();
    private (string Area, ObjectReference Object)? _oldestDamaged;
    private int _failedReads;

    private ParentCheck(ObjectFiles files, BackupId backup) => (_files, Backup) = (files, backup);

    private enum Condition
    {
        /// <summary>Nothing is known against the object.</summary>
        Usable,

        /// <summary>The list lacks it. Only a read proves that it is missing.</summary>
        Unlisted,
        Unreadable,
        Damaged,
    }

    /// <summary>The backup that was checked.</summary>
    public BackupId Backup { get; }

    /// <summary>The chunks and blobs that are missing, altered or unreadable. A run numbers both kinds in one series.</summary>
    public NumberSet<BackupId> Lost { get; } = new();

    /// <summary>The chunks that are lost, or that refer to a lost blob.</summary>
    public HashSet<ObjectReference> AffectedChunks { get; } = [];

    /// <summary>Whether an object is altered and others were not read, so that none can be trusted.</summary>
    public bool MayHaveMissedDamage { get; private set; }

    /// <summary>The marker for the backup; null unless an object is proven to be missing or altered.</summary>
    public DamageMarker? Damage => _oldestDamaged is not var (area, oldest) ? null : new(
        $"{_damaged.Count} objects of backup {Backup} are missing or altered. All backups since the run of {ObjectFiles.NameOf(area, oldest)} are affected.",
        oldest.Run)
    {
        IsRewritten = !MayHaveMissedDamage,
        Keyspaces = [.. _keyspaces],
    };

    public static async Task<ParentCheck> RunAsync(
        StoreFolder folder, BackupManifest parent, ObjectCodec codec, long maxReadBytes, CancellationToken cancellationToken)
    {
        NumberSet<(string Area, BackupId Run)> present = new();
        foreach (var area in (string[])[Area.Chunks, Area.Blobs])
        {
            await foreach (var name in folder.ListAsync(area, cancellationToken))
            {
                if (ObjectFiles.ParseName(name) is var (run, number))
                {
                    present.Add((area, run), number);
                }
            }
        }

        // One object in this many is read. The seed makes each check choose others.
        var objects = parent.Keyspaces.SelectMany(ChunksOf).Sum(chunk => 1L + chunk.Blobs.Count);
        var stride = (ulong)(1 + Math.Max(parent.Summary.StoredBytes / maxReadBytes, objects / MaxReads));
        var seed = new SplitMix64(parent.Summary.Id.Sequence).NextUInt64();
        var check = new ParentCheck(new ObjectFiles(folder, codec), parent.Summary.Id);
        var rules = new Rules(
            (area, each) => present.Contains((area, each.Run), each.Number) ? Condition.Usable : Condition.Unlisted,
            each => new SplitMix64(seed ^ ((ulong)each.Number << 32) ^ each.Checksum).NextUInt64() % stride == 0,
            ReadsAll: stride == 1);
        await check.AddAsync(parent, static _ => true, rules, cancellationToken);
        return check;
    }

    /// <summary>Finds the objects that this check found lost in a later backup. It lists nothing, and reads only the chunks that may refer to them.</summary>
    public async Task<ParentCheck> FollowAsync(BackupManifest later, CancellationToken cancellationToken)
    {
        var check = new ParentCheck(_files, later.Summary.Id);
        await check.AddAsync(
            later,
            chunk => chunk.Object.Run.Sequence > Backup.Sequence || AffectedChunks.Contains(chunk.Object),
            new Rules(Recall, static _ => false, ReadsAll: true),
            cancellationToken);
        check.MayHaveMissedDamage |= MayHaveMissedDamage;
        return check;

        Condition Recall(string area, ObjectReference each) =>
            _damaged.Contains(each.Run, each.Number) ? Condition.Damaged : Lost.Contains(each.Run, each.Number) ? Condition.Unreadable : Condition.Usable;
    }

    /// <summary>Describes the lost objects for the operator.</summary>
    public string Describe() => Damage?.Message ?? $"{Lost.Count} objects of backup {Backup} cannot be read.";

    private static IEnumerable<ChunkReference> ChunksOf(BackupKeyspace keyspace) => keyspace.Buckets.SelectMany(static bucket => bucket.AllChunks);

    private async Task AddAsync(BackupManifest backup, Func<ChunkReference, bool> isSuspect, Rules rules, CancellationToken cancellationToken)
    {
        var chunks = backup.Keyspaces.SelectMany(keyspace => ChunksOf(keyspace).Where(isSuspect), static (keyspace, chunk) => (keyspace.Name, Chunk: chunk));
        foreach (var batch in chunks.Chunk(ConcurrentReads))
        {
            foreach (var ((keyspace, chunk), lost) in batch.Zip(await Task.WhenAll(batch.Select(each => FindLostAsync(each.Chunk, rules, cancellationToken)))))
            {
                foreach (var (each, condition) in lost)
                {
                    Lost.Add(each.Run, each.Number);
                    AffectedChunks.Add(chunk.Object);
                    if (condition == Condition.Damaged)
                    {
                        AddDamage(keyspace, each == chunk.Object ? Area.Chunks : Area.Blobs, each);
                    }
                }
            }
        }
    }

    private void AddDamage(string keyspace, string area, ObjectReference damaged)
    {
        _damaged.Add(damaged.Run, damaged.Number);
        _keyspaces.Add(keyspace);
        _oldestDamaged = _oldestDamaged?.Object.Run.Sequence <= damaged.Run.Sequence ? _oldestDamaged : (area, damaged);
    }

    private async Task<List<(ObjectReference, Condition)>> FindLostAsync(ChunkReference chunk, Rules rules, CancellationToken cancellationToken)
    {
        List<ObjectReference> blobs = [];
        var own = await ExamineAsync(Area.Chunks, chunk.Object, rules, mustRead: chunk.Blobs.Count > 0, ListBlobsAsync);
        List<(ObjectReference, Condition)> lost = own == Condition.Usable ? [] : [(chunk.Object, own)];
        foreach (var blob in blobs)
        {
            var condition = await ExamineAsync(Area.Blobs, blob, rules, mustRead: false, () => _files.CheckAsync(Area.Blobs, blob, cancellationToken));
            if (condition != Condition.Usable)
            {
                lost.Add((blob, condition));
            }
        }

        return lost;

        async Task ListBlobsAsync()
        {
            using var plain = new PooledBytes(chunk.Object.Bytes);
            blobs.AddRange((await _files.ReadChunkAsync(chunk, plain.Memory, cancellationToken)).Select(each => each.Blob?.Object).OfType<ObjectReference>());
        }
    }

    private async Task<Condition> ExamineAsync(string area, ObjectReference reference, Rules rules, bool mustRead, Func<Task> read)
    {
        var known = rules.Known(area, reference);

        // Once no object is reused, further reads would only cost time, and each unreadable object can take a minute.
        if (known is Condition.Unreadable or Condition.Damaged || MayHaveMissedDamage
            || !(known == Condition.Unlisted || mustRead || rules.IsSampled(reference)))
        {
            return known;
        }

        try
        {
            await read();
            return Condition.Usable;
        }
        catch (StoreException failure) when (StoreFolder.IsUnusable(failure))
        {
            // The list shows all objects that are missing, so one of them says nothing about those that are not read.
            var isDamaged = failure.Code == ErrorCode.BackupDamaged;
            if (!(isDamaged && known == Condition.Unlisted) && (!rules.ReadsAll || Interlocked.Increment(ref _failedReads) == MaxFailedReads))
            {
                MayHaveMissedDamage = true;
            }

            return isDamaged ? Condition.Damaged : Condition.Unreadable;
        }
    }

    private sealed record Rules(Func<string, ObjectReference, Condition> Known, Func<ObjectReference, bool> IsSampled, bool ReadsAll);
}
