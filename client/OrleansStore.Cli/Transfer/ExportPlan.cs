using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transfer;

/// <summary>The keyspaces that an export holds.</summary>
/// <param name="Keyspaces">The keyspaces in the order of the file.</param>
internal sealed record ExportPlan(IReadOnlyList<KeyspaceDefinition> Keyspaces)
{
    /// <summary>Whether no datacenter returned the list of keyspaces, so that only <c>default</c> is exported.</summary>
    public bool LacksKeyspaces { get; private init; }

    /// <summary>The keyspaces that have files in the range of the export.</summary>
    public IReadOnlyList<string> WithFiles { get; private init; } = [];

    /// <summary>Finds the keyspaces to export: the named one, or else all. An export of a key range leaves out keyspaces without a key in that range.</summary>
    public static async Task<ExportPlan> CreateAsync(CliSession session, IExportSource source, ScanOptions range, CancellationToken cancellationToken)
    {
        var all = session.Keyspace is { } named ? [new KeyspaceDefinition(named)]
            : source is SurvivorSource ? await TryListFromStatusAsync(session, cancellationToken)
            : await ListAsync(session, cancellationToken);
        var isPartial = session.Namespace is not null || !range.Prefix.IsEmpty || !range.Start.IsEmpty || !range.End.IsEmpty;
        List<KeyspaceDefinition> kept = [];
        List<string> withFiles = [];
        foreach (var keyspace in all ?? [KeyspaceDefinition.Default])
        {
            var (hasRecords, hasFiles) = await source.InspectAsync(keyspace.Name, cancellationToken);
            withFiles.AddRange(hasFiles ? [keyspace.Name] : []);
            if (keyspace.IsDefault || session.Keyspace is not null || !isPartial || hasRecords)
            {
                kept.Add(keyspace with { IsEmpty = !hasRecords });
            }
        }

        return new ExportPlan(kept) { LacksKeyspaces = all is null, WithFiles = withFiles };
    }

    /// <summary>Returns the first line of the file. It describes the keyspaces, unless there is only one and that has no policy.</summary>
    public ExportFrame Describe(string? store) =>
        Keyspaces is [{ HasPolicy: false } only] ? ExportFrame.OfOne(store, only.Name) : ExportFrame.OfMany(store, Keyspaces);

    private static async Task<List<KeyspaceDefinition>> ListAsync(CliSession session, CancellationToken cancellationToken)
    {
        try
        {
            var listed = await session.Connection.ListKeyspacesAsync(cancellationToken: cancellationToken);
            return [.. listed.Where(static keyspace => !keyspace.IsDeleting).Select(KeyspaceDefinition.Of)];
        }
        catch (StoreException e) when (e.Code == ErrorCode.Forbidden)
        {
            throw new FailureException(e.Code, e.Message, "That right is needed to list the keyspaces. To export only one, name it: --keyspace default.");
        }
    }

    /// <summary>Takes the keyspaces from the datacenter with the latest topology among those that answer.</summary>
    private static async Task<List<KeyspaceDefinition>?> TryListFromStatusAsync(CliSession session, CancellationToken cancellationToken)
    {
        using var client = new StatusClient(session.Endpoints, session.Host.ProbeTimeout, session.Host.Time, session.Security);
        var answers = await client.AskAllAsync(cancellationToken);
        return answers.Select(static answer => answer.Status).OfType<StatusAnswer>().MaxBy(static status => status.Epoch) is { } latest
            ? [KeyspaceDefinition.Default, .. (latest.Keyspaces ?? []).Where(static view => view.State != "deleting").Select(KeyspaceDefinition.Of)]
            : null;
    }
}
