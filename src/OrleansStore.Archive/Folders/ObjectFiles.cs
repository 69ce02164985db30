using System.Globalization;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Folders;

/// <summary>Reads and checks the chunks and blobs that have one key. Restore, verification and the writer's own check all read through it.</summary>
/// <remarks>Damage is a <see cref="StoreException"/> with <see cref="ErrorCode.BackupDamaged"/>. Safe for concurrent use.</remarks>
internal sealed class ObjectFiles(StoreFolder folder, ObjectCodec codec)
{
    public static string NameOf(string area, ObjectReference reference) => $"{area}/{reference.Run}/{reference.Number}";

    /// <summary>Returns the run and the number in a name, or null unless <see cref="NameOf"/> can have made it.</summary>
    public static (BackupId Run, long Number)? ParseName(string name) =>
        name.Split('/') is [_, var id, var digits and not ['0', _, ..]] && BackupId.TryParse(id, out var run)
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? (run, number) : null;

    /// <summary>Reads the plain bytes of an object into a buffer of exactly their length.</summary>
    public Task ReadAsync(string area, ObjectReference reference, Memory<byte> plain, CancellationToken cancellationToken) =>
        StoreFolder.ConfirmDamageAsync(() => ReadOnceAsync(area, reference, plain, cancellationToken));

    /// <summary>Reads an object only to check it.</summary>
    public async Task CheckAsync(string area, ObjectReference reference, CancellationToken cancellationToken)
    {
        using var plain = new PooledBytes(reference.Bytes);
        await ReadAsync(area, reference, plain.Memory, cancellationToken);
    }

    /// <summary>Reads the records of a chunk. They refer to <paramref name="plain"/>, which has exactly the length of the chunk.</summary>
    public async Task<List<BackupRecord>> ReadChunkAsync(ChunkReference chunk, Memory<byte> plain, CancellationToken cancellationToken)
    {
        await ReadAsync(Area.Chunks, chunk.Object, plain, cancellationToken);
        try
        {
            return ChunkDecoder.Decode(plain, chunk);
        }
        catch (InvalidDataException damage)
        {
            throw folder.Damage(NameOf(Area.Chunks, chunk.Object), damage.Message, damage);
        }
    }

    /// <summary>Reads one of several consecutive chunks, and checks that it ends before the next.</summary>
    public async Task<List<BackupRecord>> ReadChunkAsync(
        IReadOnlyList<ChunkReference> chunks, int index, Memory<byte> plain, CancellationToken cancellationToken)
    {
        var records = await ReadChunkAsync(chunks[index], plain, cancellationToken);
        return index + 1 == chunks.Count || records[^1].Record.Key < chunks[index + 1].GetFirstKey()
            ? records
            : throw folder.Damage(NameOf(Area.Chunks, chunks[index].Object), "its keys overlap those of the next chunk");
    }

    private async Task<bool> ReadOnceAsync(string area, ObjectReference reference, Memory<byte> plain, CancellationToken cancellationToken)
    {
        var name = NameOf(area, reference);
        using var stored = await folder.ReadAsync(name, reference.StoredBytes + 1, cancellationToken) ?? throw folder.Damage(name, "it is missing");
        if (stored.Length != reference.StoredBytes)
        {
            var found = stored.Length < reference.StoredBytes ? $"only {stored.Length}" : "more";
            throw folder.Damage(name, $"it should have {reference.StoredBytes} bytes, but has {found}");
        }

        if (Castagnoli.Append(0, stored.Span) != reference.Checksum
            || !codec.TryDecode(stored.Memory, associatedData: [], plain.Span)
            || codec.Hash(plain.Span) != reference.Hash)
        {
            throw folder.Damage(name, "its bytes were altered");
        }

        return true;
    }
}
