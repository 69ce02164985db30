using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Targets;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;

namespace OrleansStore.Archive.Folders;

/// <summary>The objects of one store in a target. Nothing that goes through it can touch the backups of another store. Safe for concurrent use.</summary>
/// <remarks>Names are relative to the folder. A failure of the target becomes <see cref="ErrorCode.Unavailable"/>, unless it is full.</remarks>
/// <param name="target">The target.</param>
/// <param name="store">The store, whose id is the name of the folder.</param>
/// <param name="keys">The keys of the backups. The first one encrypts new backups.</param>
internal sealed class StoreFolder(IBackupTarget target, StoreId store, MasterKeys? keys)
{
    private const int MaxTextBytes = 4096;

    private readonly string _prefix = $"{store}/";

    public StoreId Store => store;

    public MasterKeys? Keys => keys;

    public string Location => target.Location;

    /// <summary>The memory of this process, which limits the manifests that it reads and writes.</summary>
    public long MemoryBytes { get; init; } = MemoryPlan.OfProcess(configuredBytes: null).LimitBytes;

    /// <summary>Returns the folders of all stores in a target.</summary>
    public static async Task<IReadOnlyList<StoreFolder>> ListAllAsync(IBackupTarget target, MasterKeys? keys, CancellationToken cancellationToken)
    {
        List<StoreFolder> folders = [];
        foreach (var name in (await CallAsync(target, "list its folders", () => target.ListFoldersAsync(cancellationToken))).Order(StringComparer.Ordinal))
        {
            if (StoreId.TryParse(name, out var id))
            {
                folders.Add(new StoreFolder(target, id, keys));
            }
        }

        return folders;
    }

    /// <summary>Returns the folder that has a backup, or null.</summary>
    public static async Task<StoreFolder?> FindAsync(IBackupTarget target, BackupId id, MasterKeys? keys, CancellationToken cancellationToken)
    {
        foreach (var folder in await ListAllAsync(target, keys, cancellationToken))
        {
            if (BackupId.PrefixOf(folder.Store) == id.StorePrefix && await folder.ExistsAsync($"{Area.Manifests}/{id}", cancellationToken))
            {
                return folder;
            }
        }

        return null;
    }

    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) => CallAsync(target, $"write {name}", async () =>
    {
        await target.WriteAsync(_prefix + name, content, cancellationToken);
        return true;
    });

    public Task WriteTextAsync(string name, string text, CancellationToken cancellationToken) =>
        WriteAsync(name, Encoding.UTF8.GetBytes(text + "\n"), cancellationToken);

    /// <summary>Reads at most <paramref name="maxBytes"/> from the start of an object. The caller owns the result, which is null if there is none.</summary>
    public async Task<PooledBytes?> ReadAsync(string name, int maxBytes, CancellationToken cancellationToken)
    {
        // After a failure the buffer is not returned to the pool, because a cancelled read may still write to it.
        var buffer = new PooledBytes(maxBytes, isRare: maxBytes > 2 * ObjectReference.MaxBytes);
        if (await CallAsync(target, $"read {name}", () => target.ReadAsync(_prefix + name, buffer.Memory, cancellationToken)) is not { } length)
        {
            buffer.Dispose();
            return null;
        }

        buffer.Length = length;
        return buffer;
    }

    public async Task<string?> ReadTextAsync(string name, CancellationToken cancellationToken)
    {
        using var bytes = await ReadAsync(name, MaxTextBytes, cancellationToken);
        return bytes is null ? null : Encoding.UTF8.GetString(bytes.Span).Trim();
    }

    public async Task<bool> ExistsAsync(string name, CancellationToken cancellationToken)
    {
        using var start = await ReadAsync(name, 1, cancellationToken);
        return start is not null;
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => CallAsync(target, $"delete {name}", async () =>
    {
        await target.DeleteAsync(_prefix + name, cancellationToken);
        return true;
    });

    public async IAsyncEnumerable<string> ListAsync(string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var names = target.ListAsync(_prefix + folder, cancellationToken).GetAsyncEnumerator(cancellationToken);
        var what = $"list {folder}";
        while (await CallAsync(target, what, () => names.MoveNextAsync().AsTask()))
        {
            yield return names.Current[_prefix.Length..];
        }
    }

    /// <summary>Lists the ids in an area that has one object for each, by ascending sequence. Other names are ignored.</summary>
    public async Task<List<BackupId>> ListIdsAsync(string area, CancellationToken cancellationToken)
    {
        List<BackupId> ids = [];
        await foreach (var name in ListAsync(area, cancellationToken))
        {
            if (BackupId.TryParse(name[(area.Length + 1)..], out var id))
            {
                ids.Add(id);
            }
        }

        return [.. ids.OrderBy(id => id.Sequence).ThenBy(id => id.UnixSeconds)];
    }

    public StoreException Damage(string name, string damage, Exception? cause = null) => new(
        ErrorCode.BackupDamaged, $"The object {_prefix}{name} in {Location} is damaged: {damage}.", innerException: cause);

    private static async Task<T> CallAsync<T>(IBackupTarget target, string what, Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (IOException failure)
        {
            var code = failure is DiskFullException ? ErrorCode.DiskFull : ErrorCode.Unavailable;
            throw new StoreException(code, $"The backup target {target.Location} failed to {what}: {failure.Message}", isTransient: true, failure);
        }
    }
}
