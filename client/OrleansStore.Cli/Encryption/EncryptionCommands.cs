using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Cli.Encryption;

/// <summary><c>ostore encryption</c>: creates master keys, and shows and rotates the data keys of datacenters.</summary>
internal sealed class EncryptionCommands : CommandGroup
{
    private readonly Argument<string> _file = new("file") { Description = "The file to create, or - for standard output." };

    private readonly Option<TimeSpan?> _wait = DurationOption.CreateOptional(
        "--wait", "Wait up to this long until all data is encrypted with the newest data key. Exit with 6 if it is not.", TimeSpan.Zero, TimeSpan.FromDays(7));

    public EncryptionCommands(CommandRunner runner)
        : base(
            runner,
            "encryption",
            "Creates a master key for encryption at rest, and shows or rotates the data keys.\n"
                + "Every data folder or database has its own keys, so status and rotate act on each silo in --endpoints, and on no other.")
    {
        Add(
            "new-key",
            "Writes a new master key to a file that only its owner can read.\nIt never overwrites a file. The server takes it as --encryption-key-file.",
            [_file],
            NewKeyAsync,
            "ostore encryption new-key master.key");
        Add(
            "status",
            "Shows whether each silo encrypts its data, and the stored bytes of each data key.",
            [_wait],
            (session, arguments, token) => EncryptionRound.RunAsync(session, rotates: false, arguments.GetValue(_wait), token),
            "ostore encryption status",
            "ostore encryption status --wait 1h --output json");
        Add(
            "rotate",
            "Adds a data key in each silo, which then rewrites its older data and drops the older keys.\n"
                + "Each silo first reads its master keys again.",
            [_wait],
            (session, arguments, token) => EncryptionRound.RunAsync(session, rotates: true, arguments.GetValue(_wait), token),
            "ostore encryption rotate --wait 1h");
    }

    private async Task<ExitCode> NewKeyAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var path = arguments.GetRequiredValue(_file);
        if (path == "-")
        {
            // This is for a secret manager that reads from a pipe, so the output is the same in every format.
            session.WriteLines([MasterKeys.NewKey()]);
            return ExitCode.Ok;
        }

        var id = await MasterKeyFile.CreateAsync(path.Length > 0 ? path : throw new UsageException("The file name is empty."));
        return session.WriteResult(
            new NewKeyOutput(path, id),
            EncryptionJson.Default.NewKeyOutput,
            TerminalText.Plain($"wrote master key {id} to {path}"),
            "keep a copy in a safe place, apart from the data: without the key, the data cannot be read");
    }
}
