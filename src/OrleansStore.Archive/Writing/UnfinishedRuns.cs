using System.Globalization;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>The objects that runs since the newest backup stored before they failed. A run reuses them by their hash. Immutable once it is read.</summary>
/// <remarks>
/// Each object is read, and its hash is computed from its present bytes. So an altered object is never found. One that cannot be decoded is damaged or has
/// another key.
/// </remarks>
internal sealed class UnfinishedRuns(StoreFolder folder, ObjectCodec codec)
{
    private const int ConcurrentReads = 4;

    // A run with this many undecodable objects had another key, so its other objects are not read.
    private const int MaxUndecodable = 256;

    private readonly Dictionary<(string Area, string Hash), ObjectReference> _objects = [];

    /// <summary>The runs, oldest first.</summary>
    public List<BackupId> Runs { get; } = [];

    public ObjectReference? Find(string area, string hash) => _objects.GetValueOrDefault((area, hash));

    /// <summary>Reads the runs whose sequences lie between two others.</summary>
    public async Task ReadAsync(ulong after, ulong before, CancellationToken cancellationToken)
    {
        foreach (var run in (await folder.ListIdsAsync(Area.Runs, cancellationToken)).Where(run => run.Sequence > after && run.Sequence < before))
        {
            await AddAsync(run, Area.Chunks, cancellationToken);
            await AddAsync(run, Area.Blobs, cancellationToken);
            Runs.Add(run);
        }
    }

    private async Task AddAsync(BackupId run, string area, CancellationToken cancellationToken)
    {
        List<string> names = [];
        await foreach (var name in folder.ListAsync($"{area}/{run}", cancellationToken))
        {
            names.Add(name);
        }

        var undecodable = 0;
        foreach (var batch in names.Chunk(ConcurrentReads))
        {
            foreach (var (name, reference) in batch.Zip(await Task.WhenAll(batch.Select(name => TryReadAsync(run, name, cancellationToken)))))
            {
                if (reference is not null && ObjectFiles.NameOf(area, reference) == name)
                {
                    _objects[(area, reference.Hash)] = reference;
                }
                else if (++undecodable == MaxUndecodable)
                {
                    return;
                }
            }
        }
    }

    private async Task<ObjectReference?> TryReadAsync(BackupId run, string name, CancellationToken cancellationToken)
    {
        if (!long.TryParse(name.AsSpan(name.LastIndexOf('/') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }

        using var stored = await folder.ReadAsync(name, ObjectReference.MaxStoredBytes, cancellationToken);
        if (stored is not { Length: > 0 })
        {
            return null;
        }

        using var plain = new PooledBytes(ObjectReference.MaxBytes);
        var checksum = Castagnoli.Append(0, stored.Span);
        return codec.TryDecode(stored.Memory, associatedData: [], plain.Memory.Span, out var bytes)
            ? new ObjectReference(run, number, codec.Hash(plain.Span[..bytes]), bytes, stored.Length, checksum)
            : null;
    }
}
