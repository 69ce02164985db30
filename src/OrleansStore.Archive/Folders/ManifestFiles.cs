using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Folders;

/// <summary>Reads the manifests in a store's folder.</summary>
/// <remarks>
/// The methods throw a <see cref="StoreException"/> with <see cref="ErrorCode.NotFound"/>, <see cref="ErrorCode.BackupDamaged"/>, or
/// <see cref="ErrorCode.BadRequest"/> if the key is missing, the format is newer, or the manifest does not fit into memory.
/// </remarks>
internal static class ManifestFiles
{
    private const int UsualSummaryBytes = 4096;

    // An archive class can make thousands of manifests unreadable at once.
    private const int MaxSearched = 16;

    /// <summary>Whether an error concerns one backup, and not the target as a whole.</summary>
    public static bool IsUnreadable(StoreException failure) => failure.Code is ErrorCode.NotFound or ErrorCode.BadRequest || StoreFolder.IsUnusable(failure);

    public static StoreException NotFound(BackupId id, string location) =>
        new(ErrorCode.NotFound, $"There is no backup {id} in {location}. 'ostore backup list' shows the backups.");

    public static async Task<BackupSummary> ReadSummaryAsync(this StoreFolder folder, BackupId id, CancellationToken cancellationToken) =>
        (await ReadStartAsync(folder, id, cancellationToken)).Summary;

    /// <summary>Returns null for a manifest that is gone, damaged or too new. The catalogue reports such a backup.</summary>
    public static async Task<BackupSummary?> TryReadSummaryAsync(this StoreFolder folder, BackupId id, CancellationToken cancellationToken)
    {
        try
        {
            return await folder.ReadSummaryAsync(id, cancellationToken);
        }
        catch (StoreException failure) when (IsUnreadable(failure))
        {
            return null;
        }
    }

    /// <summary>Returns the last summary that can be read among the latest of some backups, or null.</summary>
    public static async Task<BackupSummary?> FindNewestSummaryAsync(this StoreFolder folder, List<BackupId> backups, CancellationToken cancellationToken)
    {
        BackupSummary? summary = null;
        for (var i = backups.Count - 1; i >= Math.Max(0, backups.Count - MaxSearched) && summary is null; i--)
        {
            summary = await folder.TryReadSummaryAsync(backups[i], cancellationToken);
        }

        return summary;
    }

    public static async Task<BackupManifest> ReadManifestAsync(this StoreFolder folder, BackupId id, CancellationToken cancellationToken)
    {
        var (summary, storedBytes, jsonBytes) = await ReadStartAsync(folder, id, cancellationToken);
        new ManifestLimit(folder.MemoryBytes).RequireReadable(id, Math.Max(storedBytes, jsonBytes));
        var codec = ObjectCodec.ForReading(summary, folder.Keys);
        return await DecodeAsync(folder, id, storedBytes + 1, stored => ManifestFormat.Decode(stored, codec), cancellationToken);
    }

    /// <summary>Reads a manifest that was just written. Its length is known, so one request suffices.</summary>
    public static Task<BackupManifest> ReadBackAsync(
        this StoreFolder folder, BackupId id, int storedBytes, ObjectCodec codec, CancellationToken cancellationToken) =>
        DecodeAsync(folder, id, storedBytes + 1, stored => ManifestFormat.Decode(stored, codec), cancellationToken);

    private static async Task<(BackupSummary Summary, int StoredBytes, int JsonBytes)> ReadStartAsync(
        StoreFolder folder, BackupId id, CancellationToken cancellationToken)
    {
        var end = 0;
        var start = await DecodeAsync<(BackupSummary Summary, int StoredBytes, int JsonBytes)?>(
            folder,
            id,
            UsualSummaryBytes,
            bytes => (end = ManifestFormat.SummaryEnd(bytes.Span)) <= UsualSummaryBytes ? ManifestFormat.DecodeSummary(bytes.Span) : null,
            cancellationToken)
            ?? await DecodeAsync(folder, id, end, bytes => ManifestFormat.DecodeSummary(bytes.Span), cancellationToken);
        return start.Summary.Id == id && start.Summary.Store == folder.Store
            ? start
            : throw folder.Damage($"{Area.Manifests}/{id}", $"it is the manifest of backup {start.Summary.Id} of store {start.Summary.Store}");
    }

    private static Task<T> DecodeAsync<T>(StoreFolder folder, BackupId id, int maxBytes, Func<Memory<byte>, T> decode, CancellationToken cancellationToken) =>
        StoreFolder.ConfirmDamageAsync(() => DecodeOnceAsync(folder, id, maxBytes, decode, cancellationToken));

    private static async Task<T> DecodeOnceAsync<T>(
        StoreFolder folder, BackupId id, int maxBytes, Func<Memory<byte>, T> decode, CancellationToken cancellationToken)
    {
        var name = $"{Area.Manifests}/{id}";
        using var bytes = await folder.ReadAsync(name, maxBytes, cancellationToken) ?? throw NotFound(id, folder.Location);
        try
        {
            return decode(bytes.Memory);
        }
        catch (InvalidDataException damage)
        {
            throw folder.Damage(name, damage.Message, damage);
        }
        catch (NotSupportedException newer)
        {
            throw new StoreException(ErrorCode.BadRequest, $"Backup {id} cannot be read: {newer.Message}. Use a later release.", innerException: newer);
        }
    }
}
