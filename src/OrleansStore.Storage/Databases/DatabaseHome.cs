using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Storage.Databases;

/// <summary>
/// The database of one datacenter, claimed for this silo, together with the identity of its store. It is the counterpart of a locked data folder.
/// </summary>
/// <remarks>The claim is renewed until this object is disposed of. A wiped database has no identity, so it becomes a new incarnation.</remarks>
public sealed partial class DatabaseHome : IAsyncDisposable
{
    private const string HistoryText = "history";
    private const string OriginText = "origin";
    private const string AcceptedText = "accepted";

    // The link ownership whose claim term allows this silo to replace the record, or null if it may not.
    private volatile LinkHolding? _links;
    private volatile StoreIdentity? _identity;
    private volatile bool _isIdentityEncrypted;
    private Keyring? _keyring;

    private DatabaseHome(DatabaseEnvironment environment, SiloClaim claim, StoreIdentity? identity, string? suspicion)
    {
        Environment = environment;
        Claim = claim;
        _identity = identity;
        Doubt = suspicion;
    }

    /// <summary>A description of the database, without secrets.</summary>
    public string Name => Environment.Database.Name;

    /// <summary>
    /// The identity of the store as of the last read of the record, or null while the database is empty. Nothing may be served until it is known.
    /// </summary>
    public StoreIdentity? Identity => _identity;

    /// <summary>
    /// The reason to suspect that the database has lost confirmed writes, or null if there is none. It is set on opening and by <see cref="FindDoubtAsync"/>.
    /// See also <see cref="ClearDoubt"/>.
    /// </summary>
    public string? Doubt { get; private set; }

    internal DatabaseEnvironment Environment { get; }

    internal SiloClaim Claim { get; }

    /// <summary>Checks the schema, takes a claim and reads the store's identity.</summary>
    /// <param name="environment">The database, which this call takes ownership of, and the other dependencies.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    /// <exception cref="StoreException">The database cannot be reached or used, or is in use.</exception>
    /// <exception cref="CorruptionException">The identity is damaged, or is missing although the database contains data.</exception>
    internal static async ValueTask<DatabaseHome> OpenAsync(DatabaseEnvironment environment, CancellationToken cancellationToken)
    {
        SiloClaim? claim = null;
        try
        {
            environment.Options.Validate();
            await environment.RetryAsync(
                async token =>
                {
                    await environment.Database.CheckAsync(token);
                    return true;
                },
                cancellationToken);
            claim = await SiloClaim.TakeAsync(environment, cancellationToken);

            // The order matters. Another silo may be initializing the store, and it writes the identity before any bucket.
            var isUsed = (await environment.RetryAsync(environment.Database.ListAsync, cancellationToken)).Any(replica => !replica.IsEmpty);
            var row = await environment.RetryAsync(environment.Database.ReadIdentityRowAsync, cancellationToken);
            var identity = Decode(environment, row);
            if (identity is null && isUsed)
            {
                throw new CorruptionException(environment.Database.Name, 0, "the identity of the store whose buckets it holds", "none");
            }

            await LogMissingChecksAsync(environment, cancellationToken);
            return new DatabaseHome(environment, claim, identity, identity is null ? null : await CompareOriginsAsync(environment))
            {
                _isIdentityEncrypted = row.Identity is { } bytes && StoreFile.IsEncrypted(bytes),
            };
        }
        catch
        {
            if (claim is not null)
            {
                await claim.DisposeAsync();
            }

            await environment.Database.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns whether encryption has been turned on. It needs no key.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    internal async ValueTask<bool> IsEncryptedAsync()
    {
        var store = await ((IEncryptingDatabase)Environment.Database).OpenKeyringAsync(Environment, Claim, hasMasterKey: false);
        return _isIdentityEncrypted || await store.ReadAsync(CancellationToken.None) is not null;
    }

    /// <summary>Checks the master keys and changes no data. If there are keys, storage that is opened on the database afterwards encrypts it.</summary>
    /// <param name="masterKeys">The keys, or null if none were given.</param>
    /// <exception cref="MasterKeyException">The master key is missing or wrong, or the database has no table for the keyring.</exception>
    /// <exception cref="CorruptionException">The keyring is damaged or missing.</exception>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    internal async ValueTask UnlockAsync(MasterKeys? masterKeys)
    {
        var store = await ((IEncryptingDatabase)Environment.Database).OpenKeyringAsync(Environment, Claim, hasMasterKey: masterKeys is not null);
        _keyring = await Keyring.UnlockAsync(store, masterKeys, _isIdentityEncrypted, Environment.Time);
    }

    /// <summary>Makes the keyring durable, and then makes older releases refuse the database. Only after that may encrypted data be written.</summary>
    /// <returns>Null if the database is not encrypted and has no master key.</returns>
    internal async ValueTask<StorageEncryption?> StartEncryptingAsync()
    {
        if (_keyring is null)
        {
            return _isIdentityEncrypted ? throw MasterKeyException.Missing(Name) : null;
        }

        await _keyring.StartAsync(CancellationToken.None);
        _isIdentityEncrypted = true;
        return new StorageEncryption(_keyring, await ((IEncryptingDatabase)Environment.Database).StartEncryptingAsync(Environment, _keyring));
    }

    /// <summary>Reads the formation record and refreshes <see cref="Identity"/>, because another silo may have written both.</summary>
    /// <returns>The record, or null if there is none.</returns>
    /// <exception cref="StoreException">The database cannot be reached, or another silo has wiped it (<see cref="ErrorCode.DataOutdated"/>).</exception>
    public async ValueTask<byte[]?> ReadRecordAsync()
    {
        // This silo may initialize the database during the read. A row without an identity proves a wipe only if the identity was known before.
        var wasInitialized = _identity is not null;
        var row = await Environment.RetryAsync(Environment.Database.ReadIdentityRowAsync, CancellationToken.None);
        if (wasInitialized && row.Identity is null)
        {
            throw new StoreException(
                ErrorCode.DataOutdated,
                $"{Name} was emptied by another silo because it had been restored from an older copy. This silo must restart.");
        }

        if (_identity is null && Decode(Environment, row) is { } identity)
        {
            _identity = identity;
        }

        // Another silo may have turned encryption on. This silo must not write the identity in the old format again.
        if (!_isIdentityEncrypted && row.Identity is { } bytes && Decode(Environment, row) is not null && StoreFile.IsEncrypted(bytes))
        {
            _isIdentityEncrypted = true;
        }

        return row.Record;
    }

    /// <summary>Tries to make this silo the holder of its datacenter's links. Only the holder may replace the formation record.</summary>
    /// <remarks>The silo remains the holder until its claim is released, or expires and is deleted by another silo.</remarks>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if another silo holds the links.</returns>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public async ValueTask<LinkHolding?> TryHoldLinksAsync(CancellationToken cancellationToken)
    {
        var term = Claim.Term;
        var number = await Environment.RetryAsync(token => Environment.Database.TakeLinksAsync(term.Id, token), cancellationToken);
        return _links = number is { } taken ? new LinkHolding(Claim, term, taken) : null;
    }

    /// <summary>Replaces the formation record, atomically; durable on completion.</summary>
    /// <exception cref="StoreException">
    /// The database cannot be reached, in which case it may hold either record. Or the claim was lost, or the database is shared and another silo holds the
    /// links, in which case it keeps the old record.
    /// </exception>
    public ValueTask WriteRecordAsync(byte[] record)
    {
        ArgumentNullException.ThrowIfNull(record);
        return WriteAsync(new IdentityRow(record, null));
    }

    /// <summary>Initializes an empty database for a store. The change is durable on completion.</summary>
    /// <exception cref="InvalidOperationException">It is not empty.</exception>
    /// <exception cref="StoreException">The database cannot be reached, or the claim was lost.</exception>
    public async ValueTask InitializeAsync(StoreIdentity identity)
    {
        ArgumentNullException.ThrowIfNull(identity);
        if (Identity is not null)
        {
            throw new InvalidOperationException($"{Name} already holds store {Identity.StoreId}.");
        }

        await WriteAsync(new IdentityRow(null, StoreFile.Encode(identity)));
        _identity = identity;
    }

    /// <summary>Reads the history of the data, or null if there is none. It is stored with the identity, in a field that older releases ignore.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public async ValueTask<byte[]?> ReadHistoryAsync() => await ReadTextAsync(Environment, HistoryText) is { } text ? Convert.FromBase64String(text) : null;

    /// <summary>
    /// Durably replaces the history and records the database's origin. While there is a <see cref="Doubt"/>, the old origin is kept, so that the next start
    /// finds the same doubt.
    /// </summary>
    /// <param name="history">The history.</param>
    /// <param name="isOutdated">Whether the history states that the database has lost writes.</param>
    /// <exception cref="InvalidOperationException">The database was not initialised.</exception>
    /// <exception cref="StoreException">
    /// As for <see cref="WriteRecordAsync"/>, or <see cref="ErrorCode.DataOutdated"/> if the database has lost writes and the history does not state that.
    /// </exception>
    public async ValueTask WriteHistoryAsync(byte[] history, bool isOutdated)
    {
        ArgumentNullException.ThrowIfNull(history);
        var identity = Identity ?? throw new InvalidOperationException($"{Name} was not initialised.");
        var origin = Doubt is null && await Environment.RetryAsync(Environment.Database.ReadOriginAsync, CancellationToken.None) is { } present
            ? present.ToString()
            : await ReadTextAsync(Environment, OriginText);

        // After a failover during this run, the new server may lack writes that the old one confirmed. Record its origin as trusted for the next start only if
        // nothing is missing.
        if (!isOutdated && Claim.Holder is { } holder && await holder.FindForgottenAsync(isForClaim: false, CancellationToken.None) is { } forgotten)
        {
            throw new StoreException(ErrorCode.DataOutdated, forgotten);
        }

        (string, string)[] texts = [(HistoryText, Convert.ToBase64String(history)), .. origin is null ? [] : new[] { (OriginText, origin) }];
        await WriteAsync(new IdentityRow(null, StoreFile.Encode(identity, texts)));
    }

    /// <summary>
    /// Checks again whether the database may have lost confirmed writes. Its server may have failed over since this silo opened it, or another silo may have
    /// resolved the doubt.
    /// </summary>
    /// <returns><see cref="Doubt"/>.</returns>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public async ValueTask<string?> FindDoubtAsync()
    {
        var found = Identity is null ? null : await CompareOriginsAsync(Environment);
        if (found is not null && Doubt is null && Claim.Holder is { HasConfirmed: true } holder
            && await holder.FindForgottenAsync(isForClaim: false, CancellationToken.None) is null)
        {
            // This process wrote to the previous server, and its last flush is present on the current one.
            found = null;
        }

        return Doubt = found;
    }

    /// <summary>Records that no writes were lost. This becomes durable with the next history write.</summary>
    public void ClearDoubt() => Doubt = null;

    /// <summary>Records that an operator accepts the data as they are. The note lasts until the next history is written.</summary>
    /// <exception cref="InvalidOperationException">The database was not initialised.</exception>
    /// <exception cref="StoreException">As <see cref="WriteRecordAsync"/>.</exception>
    internal async ValueTask AcceptAsync()
    {
        var identity = Identity ?? throw new InvalidOperationException($"{Name} was not initialised.");
        var origin = await Environment.RetryAsync(Environment.Database.ReadOriginAsync, CancellationToken.None);
        List<(string, string)> texts = [(AcceptedText, origin?.ToString() ?? string.Empty)];
        foreach (var name in (string[])[HistoryText, OriginText])
        {
            if (await ReadTextAsync(Environment, name) is { } text)
            {
                texts.Add((name, text));
            }
        }

        await WriteAsync(new IdentityRow(null, StoreFile.Encode(identity, [.. texts])));
    }

    /// <summary>Whether an operator has accepted this database. The acceptance does not extend to copies of it or to later timelines.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    internal async ValueTask<bool> IsAcceptedAsync() =>
        await ReadTextAsync(Environment, AcceptedText) is not null && await CompareOriginsAsync(Environment, AcceptedText) is null;

    /// <summary>Durably deletes all data, so that the datacenter rejoins its store.</summary>
    /// <exception cref="StoreException">
    /// As <see cref="WriteRecordAsync"/>; or <see cref="ErrorCode.DataFolderInUse"/>: a silo still has buckets open, and nothing was deleted.
    /// </exception>
    public ValueTask WipeAsync() => WipeAsync(record: null);

    /// <summary>Durably deletes all data, and leaves a formation record in the empty database.</summary>
    /// <param name="record">The record; null for none.</param>
    /// <exception cref="StoreException">As <see cref="WipeAsync()"/>.</exception>
    public async ValueTask WipeAsync(byte[]? record)
    {
        var term = WritingTerm;
        var outcome = term is null
            ? WipeOutcome.ClaimLost
            : await Environment.RetryAsync(token => Environment.Database.WipeAsync(term.Id, record, token), CancellationToken.None);
        if (outcome == WipeOutcome.InUse)
        {
            throw new StoreException(ErrorCode.DataFolderInUse, $"a silo still has buckets of {Name} open", isTransient: true);
        }

        if (outcome != WipeOutcome.Wiped)
        {
            throw ClaimLost();
        }

        _identity = null;
    }

    /// <summary>Releases the claim and closes the connections. Dispose of any storage opened on this database first.</summary>
    public async ValueTask DisposeAsync()
    {
        await Claim.DisposeAsync();
        await Environment.Database.DisposeAsync();
    }

    // Use the term under which the links were taken, not the current one. If they differ, another silo may hold the links by now.
    private ClaimTerm? WritingTerm => Environment.Options.IsExclusive ? Claim.Term : _links?.Term;

    private async ValueTask WriteAsync(IdentityRow row)
    {
        var term = WritingTerm;
        if (_isIdentityEncrypted && row.Identity is { } identity)
        {
            row = row with { Identity = StoreFile.ToEncrypted(identity) };
        }

        // Writing the row is idempotent, so it is safe to retry.
        var isWritten = term is not null
            && await Environment.RetryAsync(token => Environment.Database.WriteIdentityRowAsync(term.Id, row, token), CancellationToken.None);
        if (!isWritten)
        {
            throw ClaimLost();
        }
    }

    private StoreException ClaimLost() => new(ErrorCode.WriterFenced, $"The claim on {Name} was lost; nothing was written.");

    private static async ValueTask<string?> CompareOriginsAsync(DatabaseEnvironment environment, string recorded = OriginText) => DatabaseOrigin.FindSuspicion(
        DatabaseOrigin.Parse(await ReadTextAsync(environment, recorded)),
        await environment.RetryAsync(environment.Database.ReadOriginAsync, CancellationToken.None));

    private static async ValueTask LogMissingChecksAsync(DatabaseEnvironment environment, CancellationToken cancellationToken)
    {
        var origin = await environment.RetryAsync(environment.Database.ReadOriginAsync, cancellationToken) ?? default;
        if (origin.System == DatabaseOrigin.Unknown)
        {
            LogCheckUnavailable(environment.Logger, environment.Database.Name, "system identifier", "a move to another server");
        }

        if (origin.Timeline == DatabaseOrigin.Unknown)
        {
            LogCheckUnavailable(environment.Logger, environment.Database.Name, "timeline", "a failover or point-in-time restore");
        }
    }

    private static async ValueTask<string?> ReadTextAsync(DatabaseEnvironment environment, string name) =>
        (await environment.RetryAsync(environment.Database.ReadIdentityRowAsync, CancellationToken.None)).Identity is { } bytes
            ? StoreFile.FindText(bytes, name)
            : null;

    private static StoreIdentity? Decode(DatabaseEnvironment environment, in IdentityRow row) =>
        row.Identity is { } bytes ? StoreFile.Decode(environment.Database.Name, bytes) : null;

    [LoggerMessage(24, LogLevel.Warning, "The server of {Database} does not report its {Fact}, so the check for {Change} is unavailable. "
        + "Lost writes are still detected if another datacenter remembers a later state")]
    private static partial void LogCheckUnavailable(ILogger logger, string database, string fact, string change);
}
