using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.Databases;

/// <summary><c>ostore schema</c>: the tables that stores on PostgreSQL need.</summary>
internal sealed class SchemaCommands : CommandGroup
{
    private readonly DatabaseSelection _databases = new();
    private readonly Option<bool> _noClustering = NewOption.Flag(
        "--no-clustering", "Do not create the tables for Orleans clustering. Only servers with --clustering postgres need them.");

    public SchemaCommands(CommandRunner runner)
        : base(runner, "schema", "Creates and checks the tables of a store on PostgreSQL.\nThese commands connect to the databases, not to the store.")
    {
        Add(
            "apply",
            "Creates the missing tables, including those for files and Orleans clustering.\nThe login must own the database. Running it again changes nothing.",
            [.. _databases.All, _noClustering],
            (session, arguments, token) => RunAsync(session, arguments, mustApply: true, token),
            "ostore schema apply --postgres 'Host=127.0.0.1;Database=store;Username=postgres'",
            "ostore schema apply --postgres 'Host=db;Database=store_{datacenter};Username=postgres' --datacenters dc1,dc2,dc3");
        Add(
            "status",
            "Shows the schema version of each database.\nExits with 1 if a database does not have the version that this release needs.",
            _databases.All,
            (session, arguments, token) => RunAsync(session, arguments, mustApply: false, token),
            "ostore schema status --postgres 'Host=127.0.0.1;Database=store;Username=postgres' --output json");
    }

    private async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, bool mustApply, CancellationToken cancellationToken)
    {
        var exit = ExitCode.Ok;
        foreach (var (name, connectionString) in _databases.Read(arguments, session.Host))
        {
            try
            {
                var hadBlocks = await PostgresSchema.HasBlockTablesAsync(connectionString, cancellationToken);
                var hadSorted = await PostgresSchema.HasSortedTablesAsync(connectionString, cancellationToken);
                var applied = mustApply ? await PostgresSchema.ApplyAsync(connectionString, cancellationToken) : [];
                var version = await PostgresSchema.ReadVersionAsync(connectionString, cancellationToken);
                var isClusteringNew = mustApply && !arguments.GetValue(_noClustering) && await ClusteringSchema.ApplyAsync(connectionString, cancellationToken);
                var hasClustering = await ClusteringSchema.ExistsAsync(connectionString, cancellationToken);
                var result = new SchemaOutput(name, version, PostgresSchema.Version, applied, hasClustering, hadBlocks || mustApply, hadSorted || mustApply);
                var text = Describe(result, isClusteringNew, mustApply && !hadBlocks, mustApply && !hadSorted);
                session.WriteResult(result, DatabaseJson.Default.SchemaOutput, text);
                exit = version == PostgresSchema.Version ? exit : ExitCode.Failed;
            }
            catch (StoreException e)
            {
                // This is a database error, so the usual hint about the store's endpoints would mislead.
                session.Notify($"ostore: {name}: {e.Message}");
                exit = Failures.ExitOf(e.Code);
            }
        }

        return exit;
    }

    private static string Describe(SchemaOutput schema, bool isClusteringNew, bool areBlocksNew, bool areSortedNew) =>
        $"{schema.Name}: {(schema.Version == 0 ? "no schema" : $"version {schema.Version}")}"
        + (schema.Applied.Count > 0 ? ", applied now" : schema.Version == schema.Wanted ? ", up to date" : $", this release needs {schema.Wanted}")
        + (isClusteringNew ? "; tables for Orleans clustering created" : schema.Clustering ? string.Empty : "; no tables for Orleans clustering")
        + (areBlocksNew && schema.Applied.Count == 0 ? "; tables for files created" : schema.Blocks || schema.Version == 0 ? "" : "; no tables for files")
        + (areSortedNew && schema.Applied.Count == 0 ? "; tables for records on disk created, restart the silos to use them"
            : schema.SortedTables || schema.Version == 0 ? "" : "; no tables for records on disk");
}
