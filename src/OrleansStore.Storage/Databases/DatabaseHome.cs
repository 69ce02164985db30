using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Storage.Databases;

/// <summary>The database of one datacenter, claimed for this silo: what a locked data folder is on files. Knows whose data it is.</summary>
/// <remarks>The claim is renewed from the opening to the disposal. A database that was wiped holds no record and no identity, and so becomes a new incarnation.</remarks>
public sealed partial class DatabaseHome : IAsyncDisposable
{
    private const string HistoryText = "history";
    private const string OriginText = "origin";
    private const string AcceptedText = "accepted";

    // Under which possession of the claim this silo may replace the record; null where it may not.
    private volatile LinkHolding? _links;
    private volatile StoreIdentity? _identity;

    private DatabaseHome(DatabaseEnvironment environment, SiloClaim claim, StoreIdentity? identity, string? doubt)
    {
        Environment = environment;
        Claim = claim;
        _identity = identity;
        Doubt = doubt;
    }

    /// <summary>Which database it is, in words without secrets.</summary>
    public string Name => Environment.Database.Name;

    /// <summary>Whose data it holds, as of the last look at the record; null while it is empty: nothing may be served from it before its store is known.</summary>
    public StoreIdentity? Identity => _identity;

    /// <summary>Why the database may have forgotten what it had confirmed, in words; null where nothing speaks for it. As of the opening, or of the last <see cref="FindDoubtAsync"/>; see <see cref="ClearDoubt"/>.</summary>
    public string? Doubt { get; private set; }

    internal DatabaseEnvironment Environment { get; }

    internal SiloClaim Claim { get; }

    /// <summary>Checks the schema, takes a claim and reads whose data it is.</summary>
    /// <param name="environment">The database, which is owned from now on, and the rest of the outside.</param>
    /// <param name="cancellationToken">Ends the opening.</param>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    /// <exception cref="StoreException">The database cannot be reached or used, or is in use.</exception>
    /// <exception cref="CorruptionException">The identity is damaged, or missing beside data.</exception>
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

            // In this order: another silo may be setting the store up, and that writes the identity before any bucket.
            var isUsed = (await environment.RetryAsync(environment.Database.ListAsync, cancellationToken)).Any(replica => !replica.IsEmpty);
            var identity = Decode(environment, await environment.RetryAsync(environment.Database.ReadHomeAsync, cancellationToken));
            if (identity is null && isUsed)
            {
                throw new CorruptionException(environment.Database.Name, 0, "the identity of the store whose buckets it holds", "none");
            }

            await LogMissingChecksAsync(environment, cancellationToken);
            return new DatabaseHome(environment, claim, identity, identity is null ? null : await CompareOriginsAsync(environment));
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

    /// <summary>Reads the formation record, and <see cref="Identity"/> anew: another silo may have written both.</summary>
    /// <returns>Null where there is none.</returns>
    /// <exception cref="StoreException">The database cannot be reached; or <see cref="ErrorCode.DataOutdated"/>: another silo has emptied it.</exception>
    public async ValueTask<byte[]?> ReadRecordAsync()
    {
        var row = await Environment.RetryAsync(Environment.Database.ReadHomeAsync, CancellationToken.None);
        if (_identity is not null && row.Identity is null)
        {
            throw new StoreException(ErrorCode.DataOutdated, $"{Name} was emptied by another silo, because it had been put back to an earlier time: this one has to start anew.");
        }

        _identity ??= Decode(Environment, row);
        return row.Record;
    }

    /// <summary>Tries to make this silo the one that holds the links of its datacenter, and that alone may replace the formation record.</summary>
    /// <remarks>It stays that until its claim is gone: released, or run out and noticed by another silo.</remarks>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>Null where another silo holds them.</returns>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public async ValueTask<LinkHolding?> TryHoldLinksAsync(CancellationToken cancellationToken)
    {
        var term = Claim.Term;
        var number = await Environment.RetryAsync(token => Environment.Database.TakeLinksAsync(term.Id, token), cancellationToken);
        return _links = number is { } taken ? new LinkHolding(Claim, term, taken) : null;
    }

    /// <summary>Replaces the formation record, atomically; durable on completion.</summary>
    /// <exception cref="StoreException">The database cannot be reached: which of the two records it holds is not known; or the claim was lost, or is shared and another silo holds the links:
    /// then it holds the old one.</exception>
    public ValueTask WriteRecordAsync(byte[] record)
    {
        ArgumentNullException.ThrowIfNull(record);
        return WriteAsync(new HomeRow(record, null));
    }

    /// <summary>Sets up an empty database for a store. On completion that is durable.</summary>
    /// <exception cref="InvalidOperationException">It is not empty.</exception>
    /// <exception cref="StoreException">The database cannot be reached, or the claim was lost.</exception>
    public async ValueTask InitializeAsync(StoreIdentity identity)
    {
        ArgumentNullException.ThrowIfNull(identity);
        if (Identity is not null)
        {
            throw new InvalidOperationException($"{Name} already holds store {Identity.StoreId}.");
        }

        await WriteAsync(new HomeRow(null, StoreFile.Encode(identity)));
        _identity = identity;
    }

    /// <summary>Reads the history of the data; null where there is none. It stands beside the identity, where releases that do not know it pass over it.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public async ValueTask<byte[]?> ReadHistoryAsync() => await ReadTextAsync(Environment, HistoryText) is { } text ? Convert.FromBase64String(text) : null;

    /// <summary>Replaces the history, and notes which database it is; durable on completion. While there is a <see cref="Doubt"/> the note stays, so that the next start has it, too.</summary>
    /// <param name="history">The history.</param>
    /// <param name="isOutdated">Whether it says that the database has forgotten something.</param>
    /// <exception cref="InvalidOperationException">The database was not initialised.</exception>
    /// <exception cref="StoreException">As <see cref="WriteRecordAsync"/>; or <see cref="ErrorCode.DataOutdated"/>: the database has forgotten something, which the history does not say.</exception>
    public async ValueTask WriteHistoryAsync(byte[] history, bool isOutdated)
    {
        ArgumentNullException.ThrowIfNull(history);
        var identity = Identity ?? throw new InvalidOperationException($"{Name} was not initialised.");
        var origin = Doubt is null && await Environment.RetryAsync(Environment.Database.ReadOriginAsync, CancellationToken.None) is { } present
            ? present.ToString()
            : await ReadTextAsync(Environment, OriginText);

        // A server that took over while this process ran may lack what the one before had confirmed. Only where it does not, the next start may take it for what it was.
        if (!isOutdated && Claim.Holder is { } holder && await holder.FindForgottenAsync(isForClaim: false, CancellationToken.None) is { } forgotten)
        {
            throw new StoreException(ErrorCode.DataOutdated, forgotten);
        }

        (string, string)[] texts = [(HistoryText, Convert.ToBase64String(history)), .. origin is null ? [] : new[] { (OriginText, origin) }];
        await WriteAsync(new HomeRow(null, StoreFile.Encode(identity, texts)));
    }

    /// <summary>Looks again whether the database may have forgotten what it had confirmed: its server may have failed over since this silo opened it, and another silo may have settled that.</summary>
    /// <returns><see cref="Doubt"/>.</returns>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public async ValueTask<string?> FindDoubtAsync()
    {
        var found = Identity is null ? null : await CompareOriginsAsync(Environment);
        if (found is not null && Doubt is null && Claim.Holder is { HasConfirmed: true } holder && await holder.FindForgottenAsync(isForClaim: false, CancellationToken.None) is null)
        {
            // This process has written to the server before, and finds its last flush on the present one.
            found = null;
        }

        return Doubt = found;
    }

    /// <summary>Notes that nothing was forgotten; durable with the next history.</summary>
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

        await WriteAsync(new HomeRow(null, StoreFile.Encode(identity, [.. texts])));
    }

    /// <summary>Whether an operator has accepted this database. The acceptance does not extend to copies of it or to later timelines.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    internal async ValueTask<bool> IsAcceptedAsync() =>
        await ReadTextAsync(Environment, AcceptedText) is not null && await CompareOriginsAsync(Environment, AcceptedText) is null;

    /// <summary>Deletes all data, so that the datacenter joins its store anew. On completion that is durable.</summary>
    /// <exception cref="StoreException">As <see cref="WriteRecordAsync"/>; or <see cref="ErrorCode.DataFolderInUse"/>: a silo still has buckets open, and nothing was deleted.</exception>
    public ValueTask WipeAsync() => WipeAsync(record: null);

    /// <summary>The same, and leaves a formation record in the empty database.</summary>
    /// <param name="record">The record; null for none.</param>
    /// <exception cref="StoreException">As <see cref="WipeAsync()"/>.</exception>
    public async ValueTask WipeAsync(byte[]? record)
    {
        var term = WritingTerm;
        var outcome = term is null ? WipeOutcome.ClaimLost : await Environment.RetryAsync(token => Environment.Database.WipeAsync(term.Id, record, token), CancellationToken.None);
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

    /// <summary>Releases the claim and closes the connections. Storage that was opened on it is disposed of first.</summary>
    public async ValueTask DisposeAsync()
    {
        await Claim.DisposeAsync();
        await Environment.Database.DisposeAsync();
    }

    // The claim under which the links were taken, not the present one: where the two differ, another silo may hold them by now.
    private ClaimTerm? WritingTerm => Environment.Options.IsExclusive ? Claim.Term : _links?.Term;

    private async ValueTask WriteAsync(HomeRow row)
    {
        var term = WritingTerm;

        // The same row twice is the same as once.
        var isWritten = term is not null && await Environment.RetryAsync(token => Environment.Database.WriteHomeAsync(term.Id, row, token), CancellationToken.None);
        if (!isWritten)
        {
            throw ClaimLost();
        }
    }

    private StoreException ClaimLost() => new(ErrorCode.WriterFenced, $"The claim on {Name} was lost; nothing was written.");

    private static async ValueTask<string?> CompareOriginsAsync(DatabaseEnvironment environment, string recorded = OriginText) => DatabaseOrigin.FindDoubt(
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
        (await environment.RetryAsync(environment.Database.ReadHomeAsync, CancellationToken.None)).Identity is { } bytes ? StoreFile.FindText(bytes, name) : null;

    private static StoreIdentity? Decode(DatabaseEnvironment environment, in HomeRow row) =>
        row.Identity is { } bytes ? StoreFile.Decode(environment.Database.Name, bytes) : null;

    [LoggerMessage(24, LogLevel.Warning, "The server of {Database} does not report its {Fact}, so the check for {Change} is unavailable. "
        + "Lost writes are still detected if another datacenter remembers a later state")]
    private static partial void LogCheckUnavailable(ILogger logger, string database, string fact, string change);
}
