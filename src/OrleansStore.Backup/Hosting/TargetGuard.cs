using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Archive.Folders;
using OrleansStore.Buckets.Records;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Backup.Hosting;

/// <summary>Refuses a target that has lost its contents, as an unmounted volume has, or that would lose its encryption. Safe for concurrent use.</summary>
/// <remarks>
/// An empty mount point looks like a new target, so the store remembers what each datacenter has seen in each location. The system record has one byte.
/// </remarks>
internal sealed class TargetGuard(IStoreService store)
{
    private static readonly RequestContext Context = new(TimeSpan.FromSeconds(3), InternalPrincipal.Store);

    private readonly ConcurrentDictionary<string, TargetUse> _remembered = new(StringComparer.Ordinal);

    /// <exception cref="StoreException">The newest backup is encrypted, and this datacenter has no key.</exception>
    public static async Task RequireKeyAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        if (folder.Keys is null
            && await folder.FindNewestSummaryAsync(await folder.ListIdsAsync(Area.Manifests, cancellationToken), cancellationToken) is { KeyId: { } key })
        {
            throw new StoreException(
                ErrorCode.Unsafe,
                $"The backups in {folder.Location} are encrypted with key {key}, but this datacenter has no --backup-key-file and would write plaintext. " +
                "Give it the key. To end the encryption on purpose, create a backup with --allow-plaintext.");
        }
    }

    /// <summary>Compares a target with its past, and remembers its present use.</summary>
    /// <returns>Whether the target has lost its schedule.</returns>
    /// <exception cref="StoreException">The target is empty, but has been used.</exception>
    public async Task<bool> CheckAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        var (past, use) = await CompareAsync(folder, "create", cancellationToken);

        // If the store refuses the write, the next check repeats it.
        if (use > past && await store.WriteAsync(Transaction.Of(Operation.Put(KeyOf(folder), new[] { (byte)use })), default, Context, cancellationToken)
            is { Result.Status: WriteStatus.Applied })
        {
            _remembered[folder.Location] = use;
        }

        return use < past;
    }

    /// <summary>Compares a target with its past. It writes nothing, and needs no majority.</summary>
    /// <exception cref="StoreException">The target is empty, but has been used.</exception>
    public Task CheckForRescueAsync(StoreFolder folder, CancellationToken cancellationToken) => CompareAsync(folder, "rescue", cancellationToken);

    private StoreKey KeyOf(StoreFolder folder) => new(
        NamespaceId.System, (byte[])[.. BackupKeys.TargetPrefix, .. SHA256.HashData(Encoding.UTF8.GetBytes($"{store.Datacenter} {folder.Location}"))]);

    private async Task<(TargetUse Past, TargetUse Present)> CompareAsync(StoreFolder folder, string command, CancellationToken cancellationToken)
    {
        var past = await RecallAsync(folder.Location, KeyOf(folder), cancellationToken);
        var use = await folder.ExistsAsync(Area.Schedule, cancellationToken) ? TargetUse.Scheduled
            : (await folder.ListIdsAsync(Area.Manifests, cancellationToken)).Exists(static id => !id.IsRescue) ? TargetUse.HasBackups
            : TargetUse.Empty;
        return use == TargetUse.Empty && past != TargetUse.Empty
            ? throw new StoreException(
                ErrorCode.Unsafe,
                $"The backups and the schedule of this store have vanished from {folder.Location}. If its volume is not mounted, mount it. " +
                $"If it was emptied or replaced on purpose, run 'ostore backup {command} --new-target'.")
            : (past, use);
    }

    private async Task<TargetUse> RecallAsync(string location, StoreKey key, CancellationToken cancellationToken)
    {
        // After a start the nearest replica may be behind. Later checks use it, so that they neither wake the bucket nor need a majority.
        var known = _remembered.GetValueOrDefault(location, TargetUse.Empty);
        ReadConsistency[] levels = known == TargetUse.Scheduled ? []
            : _remembered.ContainsKey(location) ? [ReadConsistency.Eventual]
            : [ReadConsistency.Linearizable, ReadConsistency.Eventual];
        foreach (var level in levels)
        {
            if ((await store.ReadAsync(key, level, Context, cancellationToken)).Result is { Status: ReadStatus.Found or ReadStatus.NotFound } read)
            {
                var stored = read.Record is { Value.Span: [var value] } ? (TargetUse)value : TargetUse.Empty;
                return _remembered.AddOrUpdate(location, stored, (_, other) => other > stored ? other : stored);
            }
        }

        return known;
    }

    /// <summary>The contents of a store's folder in a target. No operation lowers it.</summary>
    private enum TargetUse : byte
    {
        Empty = 1,
        HasBackups = 2,

        /// <summary>It has a schedule, which may be turned off.</summary>
        Scheduled = 3,
    }
}
