using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Targets;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Archive.Folders;

/// <summary>The objects of one store in a target. Nothing that goes through it can touch the backups of another store. Safe for concurrent use.</summary>
/// <remarks>Names are relative to the folder. A failure of the target becomes <see cref="ErrorCode.Unavailable"/>, unless it is full.</remarks>
/// <param name="calls">Makes the calls to the target.</param>
/// <param name="store">The store, whose id is the name of the folder.</param>
/// <param name="keys">The keys of the backups. The first one encrypts new backups.</param>
internal sealed class StoreFolder(TargetCalls calls, StoreId store, MasterKeys? keys)
{
    private const int MaxTextBytes = 4096;

    // No object has this name.
    private const string Probe = "probe";

    private readonly string _prefix = $"{store}/";

    public StoreId Store => store;

    public MasterKeys? Keys => keys;

    public string Location => calls.Target.Location;

    /// <summary>The memory of this process, which limits the manifests that it reads and writes.</summary>
    public long MemoryBytes { get; init; } = MemoryPlan.OfProcess(configuredBytes: null).LimitBytes;

    /// <summary>Returns whether an error means that one object is damaged or unreadable, while the target works.</summary>
    public static bool IsUnusable(StoreException failure) => failure.Code == ErrorCode.BackupDamaged || failure.InnerException is UnreadableObjectException;

    /// <summary>Repeats a read that finds damage, because a single wrong answer of a service proves nothing about the stored bytes.</summary>
    public static async Task<T> ConfirmDamageAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (StoreException suspected) when (suspected.Code == ErrorCode.BackupDamaged)
        {
            return await read();
        }
    }

    /// <summary>Returns the folders of all stores in a target.</summary>
    public static async Task<IReadOnlyList<StoreFolder>> ListAllAsync(TargetCalls calls, MasterKeys? keys, CancellationToken cancellationToken)
    {
        List<StoreFolder> folders = [];
        var names = await calls.RunAsync("list its folders", sentBytes: 0, (_, token) => calls.Target.ListFoldersAsync(token), cancellationToken);
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            if (StoreId.TryParse(name, out var id))
            {
                folders.Add(new StoreFolder(calls, id, keys));
            }
        }

        return folders;
    }

    /// <summary>Returns the folder that has a backup, or null.</summary>
    public static async Task<StoreFolder?> FindAsync(TargetCalls calls, BackupId id, MasterKeys? keys, CancellationToken cancellationToken)
    {
        foreach (var folder in await ListAllAsync(calls, keys, cancellationToken))
        {
            if (BackupId.PrefixOf(folder.Store) == id.StorePrefix && await folder.ExistsAsync($"{Area.Manifests}/{id}", cancellationToken))
            {
                return folder;
            }
        }

        return null;
    }

    /// <summary>Returns this folder with other rules for its calls.</summary>
    public StoreFolder With(Func<IBackupTarget, TargetCalls> createCalls) => new(createCalls(calls.Target), store, keys) { MemoryBytes = MemoryBytes };

    /// <returns>Whether the caller may reuse the memory. It must not after a failure either, because an attempt that was given up may still read it.</returns>
    public async Task<bool> WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        var attempts = 0;
        return await calls.RunAsync($"write {name}", content.Length, AttemptAsync, cancellationToken);

        async Task<bool> AttemptAsync(Action progress, CancellationToken token)
        {
            var isFirst = ++attempts == 1;
            await (calls.Target is IProgressTarget target
                ? target.WriteAsync(_prefix + name, content, progress, token)
                : calls.Target.WriteAsync(_prefix + name, content, token));
            return isFirst;
        }
    }

    public Task WriteTextAsync(string name, string text, CancellationToken cancellationToken) =>
        WriteAsync(name, Encoding.UTF8.GetBytes(text + "\n"), cancellationToken);

    /// <summary>Reads at most <paramref name="maxBytes"/> from the start of an object. The caller owns the result, which is null if there is none.</summary>
    /// <exception cref="StoreException">It has an <see cref="UnreadableObjectException"/> if the target fails only for this object.</exception>
    public async Task<PooledBytes?> ReadAsync(string name, int maxBytes, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadStartAsync(name, maxBytes, cancellationToken);
        }
        catch (StoreException failure) when (failure.InnerException is { } cause && (cause is TargetRefusedException || calls.GivesUpObjects))
        {
            // An archive class or the permissions of one file look like a failure of the whole target, until another read works.
            if (await AnswersAsync(cancellationToken))
            {
                throw new StoreException(
                    ErrorCode.Unavailable,
                    $"The object {_prefix}{name} in {Location} cannot be read: {cause.Message.TrimEnd('.')}. Retrieve it or allow the read, and try again.",
                    isTransient: true,
                    new UnreadableObjectException(cause));
            }

            throw;
        }
    }

    public async Task<string?> ReadTextAsync(string name, CancellationToken cancellationToken)
    {
        using var bytes = await ReadAsync(name, MaxTextBytes, cancellationToken);
        return bytes is null ? null : Encoding.UTF8.GetString(bytes.Span).Trim();
    }

    /// <summary>Returns whether an object exists, even if it cannot be read.</summary>
    public async Task<bool> ExistsAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            using var start = await ReadAsync(name, 1, cancellationToken);
            return start is not null;
        }
        catch (StoreException unreadable) when (unreadable.InnerException is UnreadableObjectException)
        {
            return true;
        }
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => calls.RunAsync(
        $"delete {name}",
        sentBytes: 0,
        async (_, token) =>
        {
            await calls.Target.DeleteAsync(_prefix + name, token);
            return true;
        },
        cancellationToken);

    /// <summary>Lists the names below a folder. After a failure of the target, some may come twice.</summary>
    public IAsyncEnumerable<string> ListAsync(string folder, CancellationToken cancellationToken) => ListAsync(folder, after: null, cancellationToken);

    /// <summary>Lists the ids in an area that has one object for each, by ascending sequence. Other names are ignored.</summary>
    public Task<List<BackupId>> ListIdsAsync(string area, CancellationToken cancellationToken) => ListIdsAsync(area, since: null, cancellationToken);

    /// <summary>Lists the ids in an area, but may leave out those before a time. S3 then needs one request, however many there are.</summary>
    public async Task<List<BackupId>> ListIdsAsync(string area, DateTimeOffset? since, CancellationToken cancellationToken)
    {
        List<BackupId> ids = [];
        var after = since is { } time ? $"{_prefix}{area}/{new BackupId(time.ToUnixTimeSeconds() - 1, 0, 0)}" : null;
        await foreach (var name in ListAsync(area, after, cancellationToken))
        {
            if (BackupId.TryParse(name[(area.Length + 1)..], out var id))
            {
                ids.Add(id);
            }
        }

        return [.. ids.Distinct().OrderBy(id => id.Sequence).ThenBy(id => id.UnixSeconds)];
    }

    public StoreException Damage(string name, string damage, Exception? cause = null) => new(
        ErrorCode.BackupDamaged, $"The object {_prefix}{name} in {Location} is damaged: {damage}.", innerException: new DamagedObjectException(name, cause));

    private async IAsyncEnumerable<string> ListAsync(string folder, string? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var pages = new NamePages(calls.Target, _prefix + folder, after);
        string? next = null;
        do
        {
            var token = next;
            (var names, next) = await calls.RunAsync(
                $"list {folder}", sentBytes: 0, (progress, stop) => pages.ReadAsync(token, progress, stop), cancellationToken);
            foreach (var name in names)
            {
                yield return name[_prefix.Length..];
            }
        }
        while (next is not null);
    }

    private Task<PooledBytes?> ReadStartAsync(string name, int maxBytes, CancellationToken cancellationToken)
    {
        return calls.RunAsync($"read {name}", sentBytes: 0, AttemptAsync, cancellationToken);

        async Task<PooledBytes?> AttemptAsync(Action progress, CancellationToken token)
        {
            // After a failure the buffer is not returned to the pool, because a cancelled read may still write to it.
            var buffer = new PooledBytes(maxBytes, isRare: maxBytes > 2 * ObjectReference.MaxBytes);
            var read = calls.Target is IProgressTarget target
                ? target.ReadAsync(_prefix + name, buffer.Memory, progress, token)
                : calls.Target.ReadAsync(_prefix + name, buffer.Memory, token);
            if (await read is not { } length)
            {
                buffer.Dispose();
                return null;
            }

            buffer.Length = length;
            return buffer;
        }
    }

    private async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var probe = await ReadStartAsync(Probe, 1, cancellationToken);
            return true;
        }
        catch (StoreException)
        {
            // The caller reports its own failure, which has the same cause.
            return false;
        }
    }
}
