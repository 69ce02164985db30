using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transfer;

/// <summary>The keyspaces that an export holds.</summary>
/// <param name="Keyspaces">The keyspaces in the order of the file. If there is only one, the file has nothing but its records.</param>
internal sealed record ExportPlan(IReadOnlyList<KeyspaceDefinition> Keyspaces)
{
    /// <summary>Whether the file describes its keyspaces and names them in its records.</summary>
    public bool HasFrame => Keyspaces.Count > 1 || Keyspaces[0].HasPolicy;

    /// <summary>Whether no datacenter returned the list of keyspaces, so that only <c>default</c> is exported.</summary>
    public bool LacksKeyspaces { get; private init; }

    /// <summary>Finds the keyspaces to export: the named one, or else all. An export of a key range leaves out keyspaces without a key in that range.</summary>
    public static async Task<ExportPlan> CreateAsync(CliSession session, ScanOptions range, CancellationToken cancellationToken)
    {
        if (session.Keyspace is { } named)
        {
            return new ExportPlan([new KeyspaceDefinition(named)]);
        }

        var agreed = range.Consistency == ReadConsistency.Uncommitted ? null : await TryListAsync(session, cancellationToken);
        if ((agreed ?? await TryListFromStatusAsync(session, cancellationToken)) is not { } all)
        {
            return new ExportPlan([KeyspaceDefinition.Default]) { LacksKeyspaces = true };
        }

        if (all.Count == 1)
        {
            return new ExportPlan(all);
        }

        var isPartial = session.Namespace is not null || !range.Prefix.IsEmpty || !range.Start.IsEmpty || !range.End.IsEmpty;
        var probe = range with { PageSize = 1, IncludeValues = false, Consistency = agreed is null ? ReadConsistency.Uncommitted : range.Consistency };
        List<KeyspaceDefinition> kept = [];
        foreach (var keyspace in all)
        {
            var isEmpty = await IsEmptyAsync(session.StoreIn(keyspace.Name), probe, cancellationToken);
            if (keyspace.IsDefault || !isPartial || !isEmpty)
            {
                kept.Add(keyspace with { IsEmpty = isEmpty });
            }
        }

        return new ExportPlan(kept);
    }

    private static async Task<List<KeyspaceDefinition>?> TryListAsync(CliSession session, CancellationToken cancellationToken)
    {
        try
        {
            var listed = await session.Connection.ListKeyspacesAsync(cancellationToken: cancellationToken);
            return [.. listed.Where(static keyspace => !keyspace.IsDeleting).Select(KeyspaceDefinition.Of)];
        }
        catch (StoreException e) when (e.Code is ErrorCode.Unavailable or ErrorCode.NotFound)
        {
            // The list needs a majority of datacenters, and release 0.1 does not have the route.
            return null;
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

    private static async Task<bool> IsEmptyAsync(IStore store, ScanOptions probe, CancellationToken cancellationToken)
    {
        try
        {
            var lostBuckets = 0;
            return !await store.ScanAsync(probe with { OnLostBuckets = count => lostBuckets = count }, cancellationToken).AnyAsync(cancellationToken)
                && lostBuckets == 0;
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable)
        {
            // The keyspace stays in the plan, so the export itself reports that it cannot be read.
            return false;
        }
    }
}
