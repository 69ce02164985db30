using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>The objects that runs since the newest backup stored before they failed. A run reuses them by their hash. Immutable once it is read.</summary>
/// <remarks>
/// Each object is read, and its hash is computed from its present bytes. So an altered object is never found. One that cannot be decoded is damaged or has
/// another key. Only the first <paramref name="maxObjects"/> are kept, and the run writes the others again.
/// </remarks>
internal sealed class UnfinishedRuns(StoreFolder folder, ObjectCodec codec, int maxObjects)
{
    private const int ConcurrentReads = 4;

    // A list gives no sizes. Buffers for the largest object would take 24 MiB for each read, so smaller ones are tried first.
    private const int UsualBytes = 2 * 1024 * 1024;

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
        var undecodable = 0;
        await foreach (var batch in folder.ListAsync($"{area}/{run}", cancellationToken).Take(maxObjects - _objects.Count).Chunk(ConcurrentReads))
        {
            foreach (var reference in await Task.WhenAll(batch.Select(name => TryReadAsync(name, cancellationToken))))
            {
                if (reference is not null)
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

    private async Task<ObjectReference?> TryReadAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await TryReadAsync(name, UsualBytes, cancellationToken) ?? await TryReadAsync(name, ObjectReference.MaxStoredBytes + 1, cancellationToken);
        }
        catch (StoreException unreadable) when (StoreFolder.IsUnusable(unreadable))
        {
            // The run writes its content again.
            return null;
        }
    }

    private async Task<ObjectReference?> TryReadAsync(string name, int bufferBytes, CancellationToken cancellationToken)
    {
        if (ObjectFiles.ParseName(name) is not var (run, number))
        {
            return null;
        }

        using var stored = await folder.ReadAsync(name, bufferBytes, cancellationToken);
        if (stored is not { Length: > 0 } || stored.Length == bufferBytes)
        {
            return null;
        }

        using var plain = new PooledBytes(Math.Min(bufferBytes, ObjectReference.MaxBytes));
        var checksum = Castagnoli.Append(0, stored.Span);
        return codec.TryDecode(stored.Memory, associatedData: [], plain.Memory.Span, out var bytes)
            ? new ObjectReference(run, number, codec.Hash(plain.Span[..bytes]), bytes, stored.Length, checksum)
            : null;
    }
}
