using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Storage.Encryption;

/// <summary>Rotates the keys of an encrypted storage. No operation wakes a bucket or changes what a replica reads.</summary>
/// <remarks>
/// Safe for concurrent use, also by several silos of one database. Calls may block their scheduler on file IO. They throw <see cref="StoreException"/> if the
/// storage fails or is short of space, and <see cref="CorruptionException"/> if data is damaged. An interrupted rotation continues with the next calls.
/// <para>Storage does the rewriting itself, because a witness keeps its log and an idle bucket takes no snapshot. No progress is stored, since the remaining
/// work is whatever has an old key.</para>
/// <para>A key may be dropped only if no data can get it later. In a folder, data is counted when its key is chosen, and directories are synced before the
/// drop. On PostgreSQL, each write checks its key under a lock on the keyring, so a silo may be paused for any time.</para>
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is never used has nothing to release.")]
internal sealed class StorageEncryption(Keyring keyring, IEncryptedData data)
{
    // A cancellable wait for a semaphore continues on the thread pool, which a simulated run cannot repeat.
    private readonly SemaphoreSlim _maintenance = new(1, 1);

    /// <summary>Reads the keyring and counts the bytes of each key.</summary>
    public async ValueTask<KeyUsage> ScanAsync(CancellationToken cancellationToken)
    {
        var keys = await keyring.ReloadAsync(cancellationToken);
        return Describe(keys, await data.CountBytesAsync(cancellationToken));
    }

    /// <summary>Adds a data key, which all silos use from then on, if the newest key has reached an age.</summary>
    /// <param name="minAge">The age; zero to add a key in any case.</param>
    /// <param name="cancellationToken">Cancels the wait. The key may have been added.</param>
    /// <returns>Whether a key was added.</returns>
    public ValueTask<bool> RotateAsync(TimeSpan minAge, CancellationToken cancellationToken) => keyring.TryAddKeyAsync(minAge, cancellationToken);

    /// <summary>Encrypts the keyring with the first of the given master keys.</summary>
    /// <exception cref="MasterKeyException">The list lacks the key that encrypts the keyring now. Nothing was changed.</exception>
    public ValueTask ChangeMasterKeysAsync(MasterKeys keys, CancellationToken cancellationToken) => keyring.ChangeMasterKeysAsync(keys, cancellationToken);

    /// <summary>Rewrites one log segment, one snapshot file or about 1 MiB of rows with the current key, or deletes data that is no longer needed.</summary>
    /// <returns>The number of bytes, or 0 if nothing can be rewritten now. A snapshot that a bucket is taking must be finished first.</returns>
    public async ValueTask<long> RewriteAsync(CancellationToken cancellationToken)
    {
        await _maintenance.WaitAsync(CancellationToken.None);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var keys = await keyring.ReloadAsync(cancellationToken);
            return keys.OldestId == keys.Current.Id ? 0 : await data.RewriteAsync(cancellationToken);
        }
        finally
        {
            _maintenance.Release();
        }
    }

    /// <summary>Drops the older keys that no data uses. If no plaintext is left, storage refuses plaintext from then on.</summary>
    /// <returns>The usage afterwards.</returns>
    public async ValueTask<KeyUsage> DropUnusedKeysAsync(CancellationToken cancellationToken)
    {
        await _maintenance.WaitAsync(CancellationToken.None);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();

            // The order matters. Only a key that had been replaced before the count began cannot gain data during the count.
            var keys = await keyring.ReloadAsync(cancellationToken);
            var bytes = await data.CountBytesAsync(cancellationToken);
            var replaced = keys.Keys.SkipLast(1).Select(key => key.Id).Concat(keys.AllowsPlaintext ? [DataKey.PlaintextId] : []);
            List<uint> unused = [.. replaced.Where(id => !bytes.ContainsKey(id))];
            if (unused.Count > 0)
            {
                await data.SyncRemovalsAsync();
                await keyring.DropAsync(unused, cancellationToken);
            }

            return Describe(keyring.State, bytes);
        }
        finally
        {
            _maintenance.Release();
        }
    }

    private static KeyUsage Describe(KeySet keys, IReadOnlyDictionary<uint, long> bytes) => new(
        MasterKeys.IdOf(keys.Master.Fingerprint),
        keys.Current.Id,
        keys.AllowsPlaintext,
        bytes.GetValueOrDefault(DataKey.PlaintextId),
        [.. keys.Keys.Select(key => new DataKeyUsage(key.Id, key.CreatedAt, bytes.GetValueOrDefault(key.Id)))]);
}
