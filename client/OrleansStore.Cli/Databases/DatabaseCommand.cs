using System.CommandLine;
using System.Security.Cryptography;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.Databases;

/// <summary><c>ostore database accept</c>: lets datacenters start on databases that may lack acknowledged writes.</summary>
internal sealed class DatabaseCommand : CliCommand
{
    private readonly Argument<DatabaseAction> _action = ChoiceOf<DatabaseAction>.Argument("action", "Accept the data in the databases as they are.");
    private readonly DatabaseSelection _databases = new();

    public DatabaseCommand(CommandRunner runner)
        : base(
            runner,
            "database",
            "Lets a store start that does not trust its PostgreSQL databases after a restore, a move or an upgrade. Stop all silos first, and name "
            + "every database that you still have. Acknowledged writes that are missing from one of them may be lost.",
            "ostore database accept --postgres 'Host=db;Database=store_{datacenter};Username=store' --datacenters dc1,dc2,dc3")
    {
        Arguments.Add(_action);
        _databases.AddTo(this);
    }

    private enum DatabaseAction
    {
        Accept = 1,
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var random = new SplitMix64(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
        var exit = ExitCode.Ok;
        foreach (var (name, connectionString) in _databases.Read(arguments, session.Host))
        {
            try
            {
                Print(session, name, await PostgresAcceptance.RecordAsync(connectionString, session.Host.Time, random, cancellationToken));
            }
            catch (Exception reason) when (reason is StoreException or CorruptionException)
            {
                session.Tell($"ostore: {name} was not accepted. {reason.Message}");
                exit = reason is StoreException known ? Failures.ExitOf(known.Code) : ExitCode.Failed;
            }
        }

        return exit;
    }

    private static void Print(CliSession session, string name, PostgresAcceptance acceptance)
    {
        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("name"u8, name);
                json.WriteString("datacenter"u8, acceptance.Datacenter);
                json.WriteString("doubt"u8, acceptance.Doubt);
            });
            return;
        }

        var doubt = acceptance.Doubt is null ? string.Empty : $", although {acceptance.Doubt}";
        session.Output.WriteLine($"{name}: accepted. At its next start {acceptance.Datacenter} uses these data as they are{doubt}.");
    }
}
