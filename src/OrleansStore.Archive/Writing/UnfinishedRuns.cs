using System.Globalization;
using System.Text.Json;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>The objects that runs since the newest backup stored before they failed. A run reuses them by their hash. Immutable once it is read.</summary>
/// <remarks>
/// A run lists its objects in batches under <see cref="Area.Progress"/>, as JSON in the form of an object. The few that no batch lists are read. An object or
/// batch that cannot be decoded is damaged or has another key, and is not reused.
/// </remarks>
internal sealed class UnfinishedRuns(StoreFolder folder, ObjectCodec codec)
{
    public const int BatchObjects = 64;

    // A run has fewer objects that no batch lists, unless it had another key or was one of release 0.3.
    private const int MaxUnlisted = 4 * BatchObjects;

    private readonly Dictionary<(string Area, string Hash), ObjectReference> _objects = [];

    /// <summary>The runs, oldest first.</summary>
    public List<BackupId> Runs { get; } = [];

    public static byte[] EncodeBatch(List<ObjectReference> batch, ObjectCodec codec)
    {
        // Without a key, only the hash in front would reveal an altered reference.
        var json = JsonSerializer.SerializeToUtf8Bytes(batch, ManifestJson.Default.ListObjectReference);
        using var stored = codec.Encode([.. Convert.FromHexString(codec.Hash(json)), .. json], associatedData: []);
        return stored.Span.ToArray();
    }

    public ObjectReference? Find(string area, string hash) => _objects.GetValueOrDefault((area, hash));

    /// <summary>Reads the runs whose sequences lie between two others.</summary>
    public async Task ReadAsync(ulong after, ulong before, CancellationToken cancellationToken)
    {
        foreach (var run in (await folder.ListIdsAsync(Area.Runs, cancellationToken)).Where(run => run.Sequence > after && run.Sequence < before))
        {
            using var buffer = new PooledBytes(ObjectReference.MaxBytes);
            var listed = await ReadBatchesAsync(run, buffer.Memory, cancellationToken);
            await AddAsync(run, Area.Chunks, listed, buffer.Memory, cancellationToken);
            await AddAsync(run, Area.Blobs, listed, buffer.Memory, cancellationToken);
            Runs.Add(run);
        }
    }

    private async Task AddAsync(BackupId run, string area, Dictionary<long, ObjectReference> listed, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var unlisted = 0;
        await foreach (var name in folder.ListAsync($"{area}/{run}", cancellationToken))
        {
            if (!long.TryParse(name.AsSpan(name.LastIndexOf('/') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                continue;
            }

            if (!listed.TryGetValue(number, out var reference) && ++unlisted <= MaxUnlisted
                && await TryReadAsync(name, buffer, cancellationToken) is var (bytes, storedBytes, checksum))
            {
                reference = new ObjectReference(run, number, codec.Hash(buffer.Span[..bytes]), bytes, storedBytes, checksum);
            }

            if (reference is not null && ObjectFiles.NameOf(area, reference) == name)
            {
                _objects[(area, reference.Hash)] = reference;
            }
        }
    }

    private async Task<Dictionary<long, ObjectReference>> ReadBatchesAsync(BackupId run, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        const int HashBytes = ObjectReference.HashBytes;
        Dictionary<long, ObjectReference> listed = [];
        await foreach (var name in folder.ListAsync($"{Area.Progress}/{run}", cancellationToken))
        {
            if (await TryReadAsync(name, buffer, cancellationToken) is { Bytes: > HashBytes and var end }
                && codec.Hash(buffer.Span[HashBytes..end]) == Convert.ToHexStringLower(buffer.Span[..HashBytes]))
            {
                Parse(name, buffer.Span[HashBytes..end]).FindAll(each => each?.IsValid() == true).ForEach(each => listed[each.Number] = each);
            }
        }

        return listed;
    }

    private List<ObjectReference> Parse(string name, ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ManifestJson.Default.ListObjectReference) ?? [];
        }
        catch (JsonException malformed)
        {
            throw folder.Damage(name, "it is not a list of objects. Delete it", malformed);
        }
    }

    private async Task<(int Bytes, int StoredBytes, uint Checksum)?> TryReadAsync(string name, Memory<byte> plain, CancellationToken cancellationToken)
    {
        using var stored = await folder.ReadAsync(name, ObjectReference.MaxStoredBytes, cancellationToken);
        if (stored is not { Length: > 0 })
        {
            return null;
        }

        var checksum = Castagnoli.Append(0, stored.Span);
        return codec.TryDecode(stored.Memory, associatedData: [], plain.Span, out var bytes) ? (bytes, stored.Length, checksum) : null;
    }
}
