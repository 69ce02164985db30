using System.CommandLine;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.Databases;

/// <summary>The options that name the PostgreSQL databases on which a command works.</summary>
internal sealed class DatabaseSelection
{
    private const string ConnectionVariable = "OSTORE_POSTGRES";
    private const string Placeholder = PostgresConnectionText.DatacenterPlaceholder;

    private readonly Option<string?> _postgres = new("--postgres")
    {
        Description = $"The connection string of the database; {Placeholder} in it stands for the name of a datacenter. Default: {ConnectionVariable}.",
        HelpName = "CONNECTION",
    };

    private readonly Option<string?> _datacenters = new("--datacenters")
    {
        Description = $"The names that replace {Placeholder}, one after the other.",
        HelpName = "NAME,NAME",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_postgres);
        command.Options.Add(_datacenters);
    }

    /// <summary>Returns the selected databases, each with a name for the output.</summary>
    /// <exception cref="UsageException">The options are missing or invalid.</exception>
    public List<(string Name, string ConnectionString)> Read(ParseResult arguments, CliHost host)
    {
        var text = arguments.GetValue(_postgres) ?? host.Variable(ConnectionVariable)
            ?? throw new UsageException($"Which database? Name it with --postgres, or in {ConnectionVariable}.");
        var names = arguments.GetValue(_datacenters)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        var isPerDatacenter = text.Contains(Placeholder, StringComparison.Ordinal);
        if (isPerDatacenter != names.Length > 0)
        {
            throw new UsageException($"--datacenters and {Placeholder} in the connection string belong together.");
        }

        if (PostgresConnectionText.FindMistake(text) is { } mistake)
        {
            throw new UsageException($"The connection string is not right: {mistake}.");
        }

        return isPerDatacenter ? [.. names.Select(name => (name, PostgresConnectionText.For(text, name)))] : [("database", text)];
    }
}
