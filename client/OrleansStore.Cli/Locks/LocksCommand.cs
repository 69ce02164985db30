using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Locks;

/// <summary><c>ostore locks</c></summary>
internal sealed class LocksCommand : CliCommand
{
    private readonly Option<string> _prefix = new("--prefix")
    {
        Description = "List only locks whose names start with this text, written like a key.",
        HelpName = "PREFIX",
    };

    public LocksCommand(CommandRunner runner)
        : base(
            runner,
            "locks",
            "Lists the locks, semaphores and elections that are held, one on each line, with their holders and waiters.",
            "ostore locks",
            "ostore locks --prefix jobs/ --output json") => Options.Add(_prefix);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var prefix = KeyText.Decode(arguments.GetValue(_prefix) ?? string.Empty);
        if (prefix.Length > StoreLimits.MaxLockNameBytes)
        {
            throw new UsageException($"--prefix has {prefix.Length} bytes; the name of a lock has at most {StoreLimits.MaxLockNameBytes}.");
        }

        await foreach (var (name, info) in LockExtensions.SourceOf(session.Store).ScanLocksAsync(prefix, cancellationToken))
        {
            Show(session, name, info);
        }

        return ExitCode.Ok;
    }

    private static void Show(CliSession session, StoreKey name, LockInfo info)
    {
        if (!session.IsJson)
        {
            var value = info.Value.Length > 0 ? $"  {TerminalText.Plain(info.Value)}" : string.Empty;
            session.Output.WriteLine($"{KeyText.Show(name)}  fence {info.FencingToken}, {info.Holders} holding, {info.Waiters} waiting{value}");
            return;
        }

        session.WriteJson(json =>
        {
            json.WriteString("name"u8, KeyText.Encode(name));
            json.WriteNumber("fence"u8, info.FencingToken);
            json.WriteString("value"u8, info.Value);
            json.WriteString("since"u8, info.Since);
            json.WriteNumber("holders"u8, info.Holders);
            json.WriteNumber("waiters"u8, info.Waiters);
        });
    }
}
