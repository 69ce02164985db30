using System.Globalization;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Pruning;

/// <summary>The chunks and blobs that the kept backups refer to.</summary>
/// <param name="folder">The folder of the store.</param>
/// <param name="summaries">The summaries that were already read.</param>
internal sealed class LiveObjects(StoreFolder folder, IReadOnlyDictionary<BackupId, BackupSummary> summaries)
{
    private readonly NumberSet<ulong> _objects = new();
    private readonly List<(ulong First, ulong Last)> _wholeRuns = [];
    private readonly List<BackupId> _rescues = [];
    private BackupId? _previous;

    /// <summary>Explains for each backup that could not be read why more objects are kept.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The first run that the backup that was added last can refer to.</summary>
    public ulong LastBase { get; private set; }

    public bool Contains(BackupId run, string number) =>
        run.IsRescue ? _rescues.Contains(run)
        : _wholeRuns.Exists(runs => run.Sequence >= runs.First && run.Sequence <= runs.Last)
            || (long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) && _objects.Contains(run.Sequence, parsed));

    /// <summary>Adds a backup. They must be added from the oldest on.</summary>
    public async Task AddAsync(BackupId id, CancellationToken cancellationToken)
    {
        if (id.IsRescue)
        {
            _rescues.Add(id);
            return;
        }

        var previous = _previous;
        (LastBase, _previous) = (0, id);
        try
        {
            var summary = summaries.GetValueOrDefault(id) ?? await folder.ReadSummaryAsync(id, cancellationToken);
            LastBase = summary.Base.Sequence;
            if (summary.Parent is { } parent && parent == previous)
            {
                // A frequent schedule keeps thousands of manifests. This one refers only to objects of its parent, which is kept, and of later runs.
                AddWholeRuns(parent.Sequence + 1, id.Sequence);
            }
            else
            {
                await AddAsync(await folder.ReadManifestAsync(id, cancellationToken), cancellationToken);
            }
        }
        catch (StoreException failure) when (ManifestFiles.IsUnreadable(failure))
        {
            AddWholeRuns(LastBase, id.Sequence);
            Notes.Add($"All objects that backup {id} could refer to are kept, because it cannot be read. {failure.Message}");
        }
    }

    private void AddWholeRuns(ulong first, ulong last)
    {
        if (_wholeRuns is [.., var latest] && latest.Last + 1 >= first)
        {
            _wholeRuns[^1] = (Math.Min(latest.First, first), last);
        }
        else
        {
            _wholeRuns.Add((first, last));
        }
    }

    private async Task AddAsync(BackupManifest manifest, CancellationToken cancellationToken)
    {
        var files = new ObjectFiles(folder, ObjectCodec.ForReading(manifest.Summary, folder.Keys));
        foreach (var chunk in manifest.Keyspaces.SelectMany(keyspace => keyspace.Buckets).SelectMany(bucket => bucket.AllChunks))
        {
            if (chunk.Blobs.Count > 0 && !_objects.Contains(chunk.Object.Run.Sequence, chunk.Object.Number))
            {
                using var plain = new PooledBytes(chunk.Object.Bytes);
                var records = await files.ReadChunkAsync(chunk, plain.Memory, cancellationToken);
                foreach (var blob in records.Select(record => record.Blob?.Object).OfType<ObjectReference>())
                {
                    _objects.Add(blob.Run.Sequence, blob.Number);
                }
            }

            _objects.Add(chunk.Object.Run.Sequence, chunk.Object.Number);
        }
    }
}
