using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Storage.Encryption;

/// <summary>The data keys of a folder or database, as this process last read them. Safe for concurrent use, also by several silos of one database.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is never used has nothing to release.")]
internal sealed class Keyring
{
    private readonly IKeyringStore _store;
    private readonly TimeProvider _time;

    // Allows one read or change at a time, so that an older version never replaces a newer one.
    // A cancellable wait for a semaphore continues on the thread pool, which a simulated run cannot repeat.
    private readonly SemaphoreSlim _turn = new(1, 1);

    // Includes dropped keys, because a reader may still hold data that has been rewritten since.
    private readonly ConcurrentDictionary<uint, DataKey> _known = new();
    private MasterKeys _masterKeys;

    // Invariant: this version is durable, so a key is never used before it would survive a crash.
    private volatile KeySet? _state;

    private Keyring(IKeyringStore store, MasterKeys masterKeys, TimeProvider time) => (_store, _masterKeys, _time) = (store, masterKeys, time);

    /// <summary>The last version that was read or written. Valid after <see cref="StartAsync"/>.</summary>
    public KeySet State => _state ?? throw new InvalidOperationException($"The keyring in {_store.Location} has not been created yet.");

    /// <summary>Checks the master keys against the stored keyring, and changes nothing.</summary>
    /// <param name="store">The stored keyring.</param>
    /// <param name="masterKeys">The keys, or null if none were given.</param>
    /// <param name="isEncrypted">Whether the identity of the data has the encrypted format, so that a keyring must exist.</param>
    /// <param name="time">Dates new keys.</param>
    /// <returns>Null if there are no master keys and no keyring.</returns>
    /// <exception cref="MasterKeyException">The master key is missing or wrong.</exception>
    /// <exception cref="CorruptionException">The keyring is damaged or missing.</exception>
    public static async ValueTask<Keyring?> UnlockAsync(IKeyringStore store, MasterKeys? masterKeys, bool isEncrypted, TimeProvider time)
    {
        var stored = await store.ReadAsync(CancellationToken.None);
        if (stored is null && isEncrypted)
        {
            throw Lost(store);
        }

        if (masterKeys is null)
        {
            return stored is null ? null : throw MasterKeyException.Missing(store.Location);
        }

        var keyring = new Keyring(store, masterKeys, time);
        if (stored is not null)
        {
            keyring.Adopt(KeyringFormat.Decode(store.Location, stored, masterKeys));
        }

        return keyring;
    }

    /// <summary>Creates the keyring if there is none, and encrypts it with the first master key if it has another one.</summary>
    /// <exception cref="MasterKeyException">The keyring cannot be created yet, or another silo has created it with another master key.</exception>
    public ValueTask StartAsync(CancellationToken cancellationToken) => ChangeMasterKeysAsync(_masterKeys, cancellationToken);

    /// <summary>Replaces the master keys and encrypts the keyring with the first one. The data keys stay the same.</summary>
    /// <exception cref="MasterKeyException">The list lacks the key that encrypts the keyring now. Nothing was changed.</exception>
    public async ValueTask ChangeMasterKeysAsync(MasterKeys masterKeys, CancellationToken cancellationToken) => await ApplyAsync(
        masterKeys, set => set.Master == masterKeys.Current ? set : set with { Master = masterKeys.Current }, cancellationToken);

    /// <summary>Reads the changes of other silos.</summary>
    public async ValueTask<KeySet> ReloadAsync(CancellationToken cancellationToken)
    {
        await ChangeAsync(static set => set, cancellationToken);
        return State;
    }

    /// <summary>Adds a data key if the newest one has reached an age. An age of zero always adds one, even if the clock was set back.</summary>
    public ValueTask<bool> TryAddKeyAsync(TimeSpan minAge, CancellationToken cancellationToken) => ChangeAsync(
        set => minAge <= TimeSpan.Zero || _time.GetUtcNow() - set.Current.CreatedAt >= minAge ? set.WithNewKey(_time.GetUtcNow()) : set, cancellationToken);

    /// <summary>Removes older keys that no data uses.</summary>
    public async ValueTask DropAsync(IReadOnlyCollection<uint> ids, CancellationToken cancellationToken) =>
        await ChangeAsync(set => set.Without(ids), cancellationToken);

    /// <summary>Returns a key, or null if there is none with this id. An unknown id reloads the keyring, because another silo may have added it.</summary>
    public async ValueTask<DataKey?> FindAsync(uint id)
    {
        if (!_known.ContainsKey(id))
        {
            await ReloadAsync(CancellationToken.None);
        }

        return _known.GetValueOrDefault(id);
    }

    /// <summary>Like <see cref="FindAsync"/>, for a caller that cannot await. It supplies a blocking read of the stored keyring.</summary>
    public DataKey? Find(uint id, Func<byte[]?> readStored)
    {
        try
        {
            if (!_known.ContainsKey(id))
            {
                Learn(KeyringFormat.Decode(_store.Location, readStored() ?? throw Lost(_store), _masterKeys));
            }

            return _known.GetValueOrDefault(id);
        }
        catch (MasterKeyException reason)
        {
            throw MustRestart(reason);
        }
    }

    private static StoreException MustRestart(MasterKeyException reason) =>
        new(ErrorCode.StorageFailed, $"Another silo has changed the master key, so this silo must restart. {reason.Message}", isTransient: false, reason);

    private static CorruptionException Lost(IKeyringStore store) => new(store.Location, 0, "the keyring of its encrypted data", "none");

    private async ValueTask<bool> ChangeAsync(Func<KeySet, KeySet> change, CancellationToken cancellationToken)
    {
        try
        {
            return await ApplyAsync(replacement: null, change, cancellationToken);
        }
        catch (MasterKeyException reason)
        {
            throw MustRestart(reason);
        }
    }

    /// <summary>Applies a change to the stored version, and repeats that if another silo was faster.</summary>
    /// <param name="replacement">The master keys from now on, or null to keep them.</param>
    /// <param name="change">Returns its argument to change nothing.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>Whether the keyring was written.</returns>
    private async ValueTask<bool> ApplyAsync(MasterKeys? replacement, Func<KeySet, KeySet> change, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var masterKeys = replacement ?? _masterKeys;
            while (true)
            {
                var stored = await _store.ReadAsync(cancellationToken);
                var before = stored is null ? null : KeyringFormat.Decode(_store.Location, stored, masterKeys);
                var after = before is not null ? change(before) : _state is null ? KeySet.Create(masterKeys.Current, _time.GetUtcNow()) : throw Lost(_store);

                // Switch before the write, which may take effect although it fails.
                _masterKeys = masterKeys;
                var isChanged = !ReferenceEquals(after, before);
                if (!isChanged || await _store.TryReplaceAsync(stored, KeyringFormat.Encode(after), after.Current, cancellationToken))
                {
                    Adopt(after);
                    return isChanged;
                }
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    private void Adopt(KeySet set)
    {
        Learn(set);
        _state = set;
    }

    private void Learn(KeySet set)
    {
        foreach (var key in set.Keys)
        {
            _known[key.Id] = key;
        }
    }
}
