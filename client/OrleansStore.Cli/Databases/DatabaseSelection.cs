using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.Databases;

/// <summary>The options that name the PostgreSQL databases on which a command works.</summary>
internal sealed class DatabaseSelection
{
    private const string ConnectionVariable = "OSTORE_POSTGRES";
    private const string Placeholder = PostgresConnectionText.DatacenterPlaceholder;

    private readonly Option<string?> _postgres = NewOption.Text(
        "--postgres", "CONNECTION", $"The connection string. It may contain {Placeholder} in place of a datacenter's name. Default: {ConnectionVariable}.");

    private readonly Option<string?> _datacenters = NewOption.Text(
        "--datacenters", "NAME,NAME", $"The names to substitute for {Placeholder}. The command runs once for each.");

    public Symbol[] All => [_postgres, _datacenters];

    /// <summary>Returns the selected databases, each with a name for the output.</summary>
    /// <exception cref="UsageException">The options are missing or invalid.</exception>
    public List<(string Name, string ConnectionString)> Read(ParseResult arguments, CliHost host)
    {
        var text = arguments.GetValue(_postgres) ?? host.Variable(ConnectionVariable)
            ?? throw new UsageException($"No database is given. Pass a connection string with --postgres, or set {ConnectionVariable}.");
        var names = arguments.GetValue(_datacenters)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        var isPerDatacenter = text.Contains(Placeholder, StringComparison.Ordinal);
        if (isPerDatacenter != names.Length > 0)
        {
            throw new UsageException($"--datacenters and {Placeholder} in the connection string must be used together.");
        }

        if (PostgresConnectionText.FindMistake(text) is { } mistake)
        {
            throw new UsageException($"The connection string is invalid: {mistake}.");
        }

        return isPerDatacenter ? [.. names.Select(name => (name, PostgresConnectionText.For(text, name)))] : [("database", text)];
    }
}
