using System.Globalization;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Pruning;

/// <summary>The chunks and blobs that the kept backups refer to.</summary>
internal sealed class LiveObjects(StoreFolder folder)
{
    private readonly NumberSet<ulong> _objects = new();
    private readonly List<(ulong First, ulong Last)> _wholeRuns = [];
    private readonly List<BackupId> _rescues = [];

    /// <summary>Explains for each backup that could not be read why more objects are kept.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The first run that the backup that was added last can refer to.</summary>
    public ulong LastBase { get; private set; }

    public bool Contains(BackupId run, string number) =>
        run.IsRescue ? _rescues.Contains(run)
        : _wholeRuns.Exists(runs => run.Sequence >= runs.First && run.Sequence <= runs.Last)
            || (long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) && _objects.Contains(run.Sequence, parsed));

    public async Task AddAsync(BackupId id, CancellationToken cancellationToken)
    {
        if (id.IsRescue)
        {
            _rescues.Add(id);
            return;
        }

        LastBase = 0;
        try
        {
            LastBase = (await folder.ReadSummaryAsync(id, cancellationToken)).Base.Sequence;
            await AddAsync(await folder.ReadManifestAsync(id, cancellationToken), cancellationToken);
        }
        catch (StoreException failure) when (ManifestFiles.IsUnreadable(failure))
        {
            _wholeRuns.Add((LastBase, id.Sequence));
            Notes.Add($"All objects that backup {id} could refer to are kept, because it cannot be read. {failure.Message}");
        }
    }

    private async Task AddAsync(BackupManifest manifest, CancellationToken cancellationToken)
    {
        var files = new ObjectFiles(folder, ObjectCodec.ForReading(manifest.Summary, folder.Keys));
        foreach (var chunk in manifest.Keyspaces.SelectMany(keyspace => keyspace.Buckets).SelectMany(bucket => bucket.Chunks))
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
