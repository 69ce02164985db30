using System.CommandLine;
using System.Security.Cryptography;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.Databases;

/// <summary><c>ostore database accept</c>: lets datacenters start on databases that may lack acknowledged writes.</summary>
internal sealed class DatabaseCommands : CommandGroup
{
    private readonly DatabaseSelection _databases = new();

    public DatabaseCommands(CommandRunner runner)
        : base(runner, "database", "Recovers a store on PostgreSQL after its databases were restored, moved or upgraded.") => Add(
            "accept",
            "Lets a store start on PostgreSQL databases that it does not trust.\n"
                + "Use it after a restore, a move or an upgrade of the databases. Stop all silos first, and name every database that you still have. "
                + "Acknowledged writes that are missing from one of them may be lost.",
            _databases.All,
            AcceptAsync,
            "ostore database accept --postgres 'Host=db;Database=store_{datacenter};Username=store' --datacenters dc1,dc2,dc3");

    private async Task<ExitCode> AcceptAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var random = new SplitMix64(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
        var exit = ExitCode.Ok;
        foreach (var (name, connectionString) in _databases.Read(arguments, session.Host))
        {
            try
            {
                var (datacenter, doubt) = await PostgresAcceptance.RecordAsync(connectionString, session.Host.Time, random, cancellationToken);
                var text = $"{name}: accepted. At its next start, {datacenter} uses the data as it is{(doubt is null ? "" : $", although {doubt}")}.";
                session.WriteResult(new(name, datacenter, doubt), DatabaseJson.Default.AcceptanceOutput, text);
            }
            catch (Exception reason) when (reason is StoreException or CorruptionException)
            {
                session.Notify($"ostore: {name} was not accepted. {reason.Message}");
                exit = reason is StoreException known ? Failures.ExitOf(known.Code) : ExitCode.Failed;
            }
        }

        return exit;
    }
}
