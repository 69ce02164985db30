using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Cli.Transfer;

/// <summary>Decides which keyspace each record of an import goes to, and prepares that keyspace. Used by one thread at a time.</summary>
/// <param name="session">The store, and the keyspace that the command names.</param>
/// <param name="options">The options of the import.</param>
internal sealed class ImportTargets(CliSession session, ImportOptions options)
{
    private readonly Dictionary<string, ImportTarget> _targets = [];

    // The revision that each keyspace was advanced to.
    private readonly Dictionary<string, Revision> _advanced = [];

    // The only keyspace of the file that is imported; null for all of them.
    private string? _source = options.From;
    private bool _isSourceImplied;

    // The first line of the export that is being read, and the id of this store once it is needed.
    private ExportFrame? _frame;
    private string? _store;

    public KeyspaceRestorer Keyspaces { get; } = new(session, options.UsesDefaultPlacement);

    /// <summary>The keyspaces of the file whose records were left out.</summary>
    public SortedSet<string> NotSelected { get; } = new(StringComparer.Ordinal);

    /// <summary>The lowest revision that a keyspace was advanced to; null if none was advanced.</summary>
    public Revision? AdvancedTo => _advanced.Count > 0 ? _advanced.Values.Min() : null;

    /// <summary>Prepares the keyspaces that the first line of an export describes.</summary>
    /// <exception cref="ImportFileException">The options do not fit the file, or the file does not fit the store.</exception>
    public async Task DeclareAsync(ExportFrame first, CancellationToken cancellationToken)
    {
        _frame = first;
        if (first is not { OnlyKeyspace: null, Keyspaces: { } keyspaces })
        {
            return;
        }

        if (_source is null && session.Keyspace is { } destination)
        {
            _source = ChooseSource(keyspaces, destination);
            if (_source != destination)
            {
                session.Notify($"ostore: The records of the file's keyspace {_source} are imported into {destination}.");
            }
        }

        var selected = keyspaces.Where(keyspace => _source is null || keyspace.Name == _source)
            .Select(keyspace => keyspace with { Name = session.Keyspace ?? keyspace.Name }).ToList();
        if (selected.Count == 0)
        {
            throw new ImportFileException($"The file has no keyspace {_source}. It has {NamesOf(keyspaces)}.");
        }

        await Keyspaces.RestoreAsync(selected, cancellationToken);
        foreach (var keyspace in selected)
        {
            await AdvanceAsync(keyspace.Name, cancellationToken);
        }
    }

    /// <summary>Returns the keyspace that a record goes to, or null if the record is not selected.</summary>
    /// <exception cref="ImportFileException">Records of two keyspaces would go to one, or revisions would fall.</exception>
    public async ValueTask<ImportTarget?> FindAsync(TransferRecord record, CancellationToken cancellationToken)
    {
        if (_source is null && session.Keyspace is not null)
        {
            (_source, _isSourceImplied) = (record.Source, true);
        }

        if (_source is not null && record.Source != _source)
        {
            NotSelected.Add(record.Source);
            return _isSourceImplied
                ? throw new ImportFileException($"The file has records of the keyspaces {_source} and {record.Source}. Choose one with --from.")
                : null;
        }

        var name = DestinationOf(record);
        if (record.Revision is { } exported && await AdvanceAsync(name, cancellationToken) is { } advanced && exported > advanced)
        {
            throw new ImportFileException(
                $"The record has revision {exported}, but the store's clock allows only {advanced}, so revisions would fall. "
                + "Correct the clocks of the datacenters, or add --no-advance-revisions.");
        }

        if (!_targets.TryGetValue(name, out var target))
        {
            var hasDefaultTimeToLive = await MayHaveDefaultTimeToLiveAsync(name, cancellationToken);
            target = new ImportTarget(
                session.StoreIn(name), session.Connection.InKeyspace(name), session.Namespace, hasDefaultTimeToLive, options.OnlyIfAbsent, session.Host.Time,
                session.BulkTimeout);
            _targets.Add(name, target);
        }

        return target;
    }

    /// <summary>Returns whether a record belongs to a queue that may have completed its job since the export.</summary>
    public async ValueTask<bool> MayRepeatJobAsync(TransferRecord record, CancellationToken cancellationToken)
    {
        if (options.WithJobs || QueueKeys.NameOf(record.Key) is null)
        {
            return false;
        }

        var name = DestinationOf(record);
        return options.OnlyIfAbsent
            || (_frame is { Store: { } origin } && name == (_frame.OnlyKeyspace ?? record.Source) && !Keyspaces.Created.Contains(name)
                && origin == (_store ??= await StoreIdentity.ReadAsync(session, cancellationToken)));
    }

    /// <summary>Waits until the imported schemas are in force, and the indexes of earlier ones are gone.</summary>
    public async Task SettleAsync(CancellationToken cancellationToken)
    {
        foreach (var target in _targets.Values)
        {
            await target.SettleAsync(session, cancellationToken);
        }
    }

    /// <inheritdoc cref="ImportTarget.AwaitIndexesAsync"/>
    public async Task<bool> AwaitIndexesAsync(CancellationToken cancellationToken)
    {
        var areReady = true;
        foreach (var target in _targets.Values)
        {
            areReady &= await target.AwaitIndexesAsync(session, cancellationToken);
        }

        return areReady;
    }

    /// <summary>Handles an empty export. Its keyspace may still have handed out fencing tokens.</summary>
    public async Task DeclareEmptyAsync(CancellationToken cancellationToken) =>
        await AdvanceAsync(session.Keyspace ?? StoreKeyspace.DefaultName, cancellationToken);

    /// <summary>Chooses the keyspace of the file that goes to the keyspace named by <c>--keyspace</c>.</summary>
    private static string ChooseSource(IReadOnlyList<KeyspaceDefinition> keyspaces, string destination)
    {
        var namesake = keyspaces.FirstOrDefault(keyspace => keyspace.Name == destination);
        return keyspaces.Where(static keyspace => !keyspace.IsEmpty).ToList() switch
        {
            _ when namesake is { IsEmpty: false } => destination,
            [] => namesake?.Name ?? StoreKeyspace.DefaultName,
            [var only] when only.IsDefault || namesake is null => only.Name,
            var filled => throw new ImportFileException(
                $"The file has no records of a keyspace {destination}, but records of {NamesOf(filled)}. "
                + "Choose one with --from, or leave out --keyspace to import all of them."),
        };
    }

    private string DestinationOf(TransferRecord record) => session.Keyspace ?? (record.IsForeign ? StoreKeyspace.DefaultName : record.Source);

    private static string NamesOf(IEnumerable<KeyspaceDefinition> keyspaces) => string.Join(", ", keyspaces.Select(static keyspace => keyspace.Name));

    private async ValueTask<Revision?> AdvanceAsync(string name, CancellationToken cancellationToken)
    {
        if (!options.AdvancesRevisions)
        {
            return null;
        }

        if (!_advanced.TryGetValue(name, out var revision))
        {
            try
            {
                var call = new CallOptions { Timeout = session.PageTimeout };
                revision = await session.Connection.InKeyspace(name).AdvanceRevisionsAsync(call, cancellationToken);
            }
            catch (StoreException e) when (e.Code == ErrorCode.NotUpgraded)
            {
                throw new ImportFileException(
                    "The store cannot advance its revisions yet, so revisions and fencing tokens could fall. "
                    + "Run `ostore upgrade finalize`, or add --no-advance-revisions.",
                    e);
            }

            _advanced.Add(name, revision);
        }

        return revision;
    }

    private async ValueTask<bool> MayHaveDefaultTimeToLiveAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return (await Keyspaces.FindAsync(name, cancellationToken))?.Policy.DefaultTimeToLive is not null;
        }
        catch (StoreException e) when (name == StoreKeyspace.DefaultName)
        {
            // Writing to it needs no right to list keyspaces, and the writes report any other failure. The first release has no such list.
            return e.Code != ErrorCode.NotFound;
        }
    }
}
