using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Locks;

/// <summary><c>ostore locks</c></summary>
internal sealed class LocksCommand : CliCommand
{
    private readonly Option<string?> _prefix = NewOption.Text("--prefix", "PREFIX", "List only locks whose names start with this prefix, percent-encoded.");

    public LocksCommand(CommandRunner runner)
        : base(
            runner,
            "locks",
            "Lists the locks, semaphores and elections that are held, with their holders and waiters.",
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
            var value = info.Value.Length > 0 ? $"  {TerminalText.Plain(info.Value)}" : string.Empty;
            session.WriteResult(
                new(KeyText.Encode(name), info.FencingToken, info.Value, info.Since, info.Holders, info.Waiters),
                LockJson.Default.LockOutput,
                $"{KeyText.Show(name)}  fence {info.FencingToken}, {info.Holders} holding, {info.Waiters} waiting{value}");
        }

        return ExitCode.Ok;
    }
}
