using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.GrainState;

/// <summary>The options of <c>ostore import</c> for grain state.</summary>
internal sealed class AdoNetOptions
{
    private readonly Option<string?> _database = NewOption.Text(
        "--from-adonet",
        "CONNECTION",
        "Instead of a file, import the grain state of Orleans' ADO.NET provider from this PostgreSQL database. Stop the silos first. "
            + "Other users can see arguments, so give the password in PGPASSWORD.");

    private readonly Option<string?> _provider = NewOption.Text(
        "--provider", "NAME", "With --from-adonet: the name of the storage provider that will read the state. The default provider is named Default.");

    private readonly Option<string?> _service = NewOption.Text("--service", "ID", "With --from-adonet: import only this ServiceId. Default: all.");

    public Symbol[] All => [_database, _provider, _service];

    /// <summary>Returns the source, or null if the command imports a file.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="sharedOption">The only other option of the command that applies to grain state.</param>
    /// <exception cref="UsageException">The options are invalid, or are mixed with those of a file.</exception>
    public AdoNetSource? Read(ParseResult arguments, Option sharedOption)
    {
        var (database, provider, service) = (arguments.GetValue(_database), arguments.GetValue(_provider), arguments.GetValue(_service));
        if (database is null)
        {
            return (provider ?? service) is null ? null : throw new UsageException("--provider and --service apply only to --from-adonet.");
        }

        var command = arguments.CommandResult.Command;
        var hasFile = command.Arguments.Any(argument => arguments.GetResult(argument) is { Tokens.Count: > 0 });
        if ((hasFile ? "a file" : command.Options.Where(arguments.Has).Except([.. All, sharedOption]).FirstOrDefault()?.Name) is { } other)
        {
            throw new UsageException($"--from-adonet cannot be combined with {other}.");
        }

        return PostgresConnectionText.FindMistake(database) is { } mistake ? throw new UsageException($"The connection string is invalid: {mistake}.")
            : string.IsNullOrEmpty(provider) ? throw new UsageException("Give the name of the storage provider with --provider, such as --provider Default.")
            : new AdoNetSource(database, provider, service);
    }
}
