using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.Databases;

/// <summary><c>ostore schema</c>: the tables that stores on PostgreSQL need.</summary>
internal sealed class SchemaCommand : CliCommand
{
    private readonly Argument<SchemaAction> _action = ChoiceOf<SchemaAction>.Argument("action", "Apply what is missing, or only tell which version there is.");

    private readonly DatabaseSelection _databases = new();

    private readonly Option<bool> _noClustering = new("--no-clustering")
    {
        Description = "With apply: do not create the tables for Orleans clustering, which only datacenters with several silos need.",
    };

    public SchemaCommand(CommandRunner runner)
        : base(
            runner,
            "schema",
            "Sets up the database of a store on PostgreSQL, including the tables for Orleans clustering. To apply, the login must own the database. "
            + "Applying twice changes nothing. The exit code of status is 1 if a database does not have the version of this release.",
            "ostore schema apply --postgres 'Host=127.0.0.1;Database=store;Username=postgres'",
            "ostore schema apply --postgres 'Host=db;Database=store_{datacenter};Username=postgres' --datacenters dc1,dc2,dc3",
            "ostore schema status --postgres 'Host=127.0.0.1;Database=store;Username=postgres' --output json")
    {
        Arguments.Add(_action);
        _databases.AddTo(this);
        Options.Add(_noClustering);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var mustApply = arguments.GetValue(_action) == SchemaAction.Apply;
        var skipsClustering = arguments.GetValue(_noClustering);
        if (skipsClustering && !mustApply)
        {
            throw new UsageException("--no-clustering can only be used with apply.");
        }

        var exit = ExitCode.Ok;
        foreach (var (name, connectionString) in _databases.Read(arguments, session.Host))
        {
            try
            {
                var applied = mustApply ? await PostgresSchema.ApplyAsync(connectionString, cancellationToken) : [];
                var version = await PostgresSchema.ReadVersionAsync(connectionString, cancellationToken);
                var isClusteringNew = mustApply && !skipsClustering && await ClusteringSchema.ApplyAsync(connectionString, cancellationToken);
                var hasClustering = await ClusteringSchema.ExistsAsync(connectionString, cancellationToken);
                Tell(session, name, version, applied, hasClustering, isClusteringNew);
                exit = version == PostgresSchema.Version ? exit : ExitCode.Failed;
            }
            catch (StoreException e)
            {
                // This is a database error, so the usual hint about the store's endpoints would mislead.
                session.Tell($"ostore: {name}: {e.Message}");
                exit = Failures.ExitOf(e.Code);
            }
        }

        return exit;
    }

    private static void Tell(CliSession session, string name, int version, IReadOnlyList<int> applied, bool hasClustering, bool isClusteringNew)
    {
        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("name"u8, name);
                json.WriteNumber("version"u8, version);
                json.WriteNumber("wanted"u8, PostgresSchema.Version);
                json.WriteStartArray("applied"u8);
                foreach (var one in applied)
                {
                    json.WriteNumberValue(one);
                }

                json.WriteEndArray();
                json.WriteBoolean("clustering"u8, hasClustering);
            });
            return;
        }

        var what = version == 0 ? "no schema" : $"version {version}";
        var state = applied.Count > 0 ? ", applied now" : version == PostgresSchema.Version ? ", up to date" : $", this release needs {PostgresSchema.Version}";
        var clustering = isClusteringNew ? "; tables for Orleans clustering created" : hasClustering ? string.Empty : "; no tables for Orleans clustering";
        session.Output.WriteLine($"{name}: {what}{state}{clustering}");
    }

    private enum SchemaAction
    {
        Apply = 1,
        Status = 2,
    }
}
