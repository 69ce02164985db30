using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file rm</c></summary>
internal sealed class FileRemoval(FileArguments shared)
{
    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "With -r: count the files, and delete nothing.");
    private readonly Option<int?> _expect = CountOption.CreateOptional(
        "--expect", "With -r: delete nothing and exit with 4 unless there are exactly this many files.", 0, int.MaxValue);

    private readonly Option<bool> _yes = NewOption.Flag("--yes", "With -r: do not ask for confirmation. Without a terminal, it never asks.", "-y");

    public Symbol[] Symbols => [shared.Path, shared.Recursive, _dryRun, _expect, _yes, .. shared.ForRemoval];

    public async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var path = arguments.GetRequiredValue(shared.Path);
        if (shared.IsRecursive(arguments))
        {
            return await RemoveDirectoryAsync(session, arguments, FileArguments.AsDirectory(path), cancellationToken);
        }

        arguments.Refuse("without --recursive", _dryRun, _expect, _yes);
        var report = new FileChangeReport(session, shared.ReadId(arguments));
        var options = new FileChangeOptions { Condition = shared.ReadCondition(arguments), IdempotencyKey = report.Id };
        return await report.RunAsync(() => session.Store.Files.DeleteAsync(path, options, cancellationToken), cancellationToken)
            ? session.WriteResult(
                new FileOutput(path, "deleted", IdempotencyKey: report.Id), FileJson.Default.FileOutput, $"deleted {TerminalText.Plain(path)}")
            : throw FileChangeReport.NotFound(path);
    }

    private static ExitCode Write(CliSession session, string path, string status, DeletePrefixOutcome outcome, string verb) => outcome.IsAsExpected
        ? session.WriteResult(
            new DirectoryOutput(path, status, outcome.Count),
            FileJson.Default.DirectoryOutput,
            $"{verb} {outcome.Count} files below {TerminalText.Plain(path)}")
        : throw new FailureException(ErrorCode.CountDiffers, $"There are {outcome.Count} files below '{path}', which differs from --expect. Nothing changed.");

    private async Task<ExitCode> RemoveDirectoryAsync(CliSession session, ParseResult arguments, string path, CancellationToken cancellationToken)
    {
        if (path.Length == 0 && session.Namespace is null)
        {
            throw new UsageException("An empty path matches every file. It is only allowed with --namespace, to empty that namespace.");
        }

        var (files, options) = (session.Store.Files, new DeletePrefixOptions { ExpectedCount = arguments.GetValue(_expect), Timeout = session.PageTimeout });
        if (arguments.GetValue(_dryRun) || (session.Host.IsInputTerminal && !arguments.GetValue(_yes)))
        {
            var counted = await files.DeletePrefixAsync(path, options with { IsDryRun = true }, cancellationToken);
            if (arguments.GetValue(_dryRun) || !counted.IsAsExpected)
            {
                return Write(session, path, "counted", counted, "would delete");
            }

            if (counted.Count > 0 && !await PrefixDeletionOptions.ConfirmAsync(session, $"Delete {counted.Count} files below {path}?", cancellationToken))
            {
                throw new FailureException(new Failure(ExitCode.Failed, "cancelled", "Nothing changed."));
            }
        }

        var deleted = 0L;
        try
        {
            var running = files.DeletePrefixAsync(path, options with { Progress = new Progress<long>(count => deleted = count) }, cancellationToken).AsTask();
            await new ProgressDisplay(session.Host).ShowAsync("files deleted", total: null, () => deleted, running);
            return Write(session, path, "deleted", await running, "deleted");
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            session.Notify("ostore: The deletion stopped, and some files may be gone. Run the same command again, without --expect, to finish.");
            throw;
        }
    }
}
