using System.CommandLine;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file versions</c></summary>
internal sealed class FileVersionList(FileArguments shared)
{
    public async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (path, exists) = (arguments.GetRequiredValue(shared.Path), false);
        var (files, directory) = (session.Store.Files, FileArguments.AsDirectory(path));
        var options = new FileListOptions { ListsVersions = true, Timeout = session.PageTimeout };
        var entries = files.ListAsync(path, options, cancellationToken).TakeWhile(entry => entry.Path == path && path != directory)
            .Concat(files.ListAsync(directory, options, cancellationToken));
        await foreach (var entry in entries)
        {
            var (file, state) = (entry.File!, entry.File!.Versioning!);
            var output = FileOutput.Of(file) with { Status = state.IsDeleteMarker ? "deleted" : state.IsLatest ? "current" : "old" };
            var protection = output.DescribeProtection() is { } text ? $"  ({text})" : "";
            var line = $"{output.Since,-24}  {output.Revision,10}  {output.Size,13}  {output.Status,-7}  {TerminalText.Plain(file.Path)}{protection}";
            session.WriteResult(output, FileJson.Default.FileOutput, line);
            exists = true;
        }

        return exists ? ExitCode.Ok : throw new FailureException(ErrorCode.NotFound, $"There is no version at or below '{TerminalText.Plain(path)}'.");
    }
}
