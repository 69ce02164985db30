using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file watch</c></summary>
internal sealed class FileWatch(FileArguments shared)
{
    private readonly Option<bool> _initial = NewOption.Flag("--initial", "Print the existing files first.");
    private readonly Option<string?> _from = NewOption.Text("--from", "TOKEN", "Resume an earlier watch after the event with this \"token\" in its JSON.");
    private readonly Option<int?> _count = CountOption.CreateOptional("--count", "Stop after this many changes. Default: no limit.", 1, int.MaxValue);

    public Symbol[] Symbols => [shared.Prefix, _initial, _from, _count];

    public async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var options = new FileWatchOptions { Initial = arguments.GetValue(_initial), From = arguments.GetValue(_from), ReportOutages = true };
        var left = arguments.GetValue(_count) ?? long.MaxValue;
        await foreach (var received in session.Store.Files.WatchAsync(arguments.GetValue(shared.Prefix) ?? "", options, cancellationToken))
        {
            if (received.Kind == WatchEventKind.Unavailable)
            {
                session.Notify($"{received.Detail} Still trying; changes are delayed until then.");
                continue;
            }

            var changes = received.Changes.Select(ToOutput).ToList();
            session.WriteResult(
                new FileWatchOutput(ChoiceOf<WatchEventKind>.WordOf(received.Kind), received.Token, changes.Count > 0 ? changes : null),
                FileJson.Default.FileWatchOutput,
                changes.Select(static change => $"{change.Status,-6}  {change.Revision,10}  {change.Size,13}  {TerminalText.Plain(change.Path)}"));

            // The reader of the output may be waiting for this event.
            session.Flush();
            if ((left -= changes.Count) <= 0)
            {
                break;
            }
        }

        return ExitCode.Ok;
    }

    private static FileOutput ToOutput(FileChange change) => (change.File is { } file ? FileOutput.Of(file) : new FileOutput(change.Path)) with
    {
        Status = ChoiceOf<RecordChangeKind>.WordOf(change.Kind),
        Revision = change.Revision.Value,
    };
}
