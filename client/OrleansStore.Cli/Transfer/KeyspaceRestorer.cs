using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Transfer;

/// <summary>Creates the keyspaces of an export that the store lacks. It never changes a keyspace that exists.</summary>
/// <param name="session">The store, and the destination of messages.</param>
/// <param name="usesDefaultPlacement">Whether settings that name datacenters are left out.</param>
internal sealed class KeyspaceRestorer(CliSession session, bool usesDefaultPlacement)
{
    private readonly List<KeyspaceDefinition> _created = [];
    private Dictionary<string, StoreKeyspace>? _existing;

    /// <summary>The names of the keyspaces that were created.</summary>
    public IEnumerable<string> Created => _created.Select(static keyspace => keyspace.Name);

    /// <summary>Creates the missing keyspaces without their quotas, and reports existing ones that differ.</summary>
    /// <exception cref="ImportFileException">A policy names a datacenter that the store lacks. Nothing was created.</exception>
    public async Task RestoreAsync(IEnumerable<KeyspaceDefinition> keyspaces, CancellationToken cancellationToken)
    {
        List<KeyspaceDefinition> missing = [];
        foreach (var keyspace in keyspaces.Where(static keyspace => !keyspace.IsDefault || keyspace.HasPolicy))
        {
            if (await FindAsync(keyspace.Name, cancellationToken) is not { } present)
            {
                missing.Add(keyspace);
            }
            else if ((keyspace.Buckets is not null || keyspace.HasPolicy)
                && KeyspaceDefinition.Of(present).Describe() is var actual && actual != keyspace.Describe())
            {
                session.Notify($"ostore: The keyspace {keyspace.Name} exists and keeps its settings ({actual}). The file has others ({keyspace.Describe()}).");
            }
        }

        if (!usesDefaultPlacement)
        {
            await RequireDatacentersAsync(missing, cancellationToken);
        }

        foreach (var keyspace in missing)
        {
            await CreateAsync(keyspace, cancellationToken);
        }
    }

    /// <summary>Sets the quotas of the created keyspaces. They come last because a keyspace that was full could not be loaded under its quota.</summary>
    public async Task SetQuotasAsync()
    {
        foreach (var keyspace in _created.Where(static keyspace => keyspace.Policy is { QuotaBytes: not null } or { QuotaRequests: not null }))
        {
            var quotas = new KeyspacePolicy { QuotaBytes = keyspace.Policy.QuotaBytes, QuotaRequests = keyspace.Policy.QuotaRequests };
            try
            {
                var change = new KeyspaceOptions { MustExist = true, Policy = quotas, Timeout = session.PageTimeout };
                await session.Connection.CreateKeyspaceAsync(keyspace.Name, change, CancellationToken.None);
            }
            catch (StoreException)
            {
                session.Notify($"ostore: The quotas of the keyspace {keyspace.Name} ({quotas}) are not set. Set them with `ostore keyspace set`.");
                throw;
            }
        }
    }

    /// <summary>Returns a keyspace of the store, or null if it has none of that name.</summary>
    public async ValueTask<StoreKeyspace?> FindAsync(string name, CancellationToken cancellationToken)
    {
        _existing ??= (await session.Connection.ListKeyspacesAsync(cancellationToken: cancellationToken)).ToDictionary(static keyspace => keyspace.Name);
        return _existing.GetValueOrDefault(name);
    }

    private async Task CreateAsync(KeyspaceDefinition keyspace, CancellationToken cancellationToken)
    {
        if (usesDefaultPlacement && keyspace.Datacenters.Any())
        {
            session.Notify(
                $"ostore: The keyspace {keyspace.Name} gets the default placement. The file places it in {string.Join(", ", keyspace.Datacenters)}.");
            keyspace = keyspace.WithoutPlacement();
        }

        var options = new KeyspaceOptions
        {
            // Without a count, the keyspace has 64 buckets too, and grows if the store can do that.
            Buckets = keyspace.Buckets == KeyspaceDefinition.UsualBuckets ? null : keyspace.Buckets,
            Primary = keyspace.Primary,
            Policy = keyspace.Policy with { QuotaBytes = null, QuotaRequests = null },
            Timeout = session.PageTimeout,
        };
        _existing![keyspace.Name] = await session.Connection.CreateKeyspaceAsync(keyspace.Name, options, cancellationToken);
        _created.Add(keyspace);
    }

    private async Task RequireDatacentersAsync(List<KeyspaceDefinition> keyspaces, CancellationToken cancellationToken)
    {
        if (!keyspaces.Exists(static keyspace => keyspace.Datacenters.Any()))
        {
            return;
        }

        var known = (await session.Connection.GetTopologyAsync(cancellationToken: cancellationToken)).Datacenters.Select(static member => member.Name).ToList();
        var problems = keyspaces.Where(keyspace => keyspace.Datacenters.Except(known).Any())
            .Select(keyspace => $"{keyspace.Name} needs {string.Join(", ", keyspace.Datacenters.Except(known))}").ToList();
        if (problems.Count > 0)
        {
            throw new ImportFileException(
                $"The file places keyspaces in datacenters that this store does not have: {string.Join("; ", problems)}. "
                + $"The store has {string.Join(", ", known)}. No keyspace was created. "
                + "Create those keyspaces first with `ostore keyspace create`, or add --default-placement.");
        }
    }
}
