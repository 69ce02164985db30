using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file ls</c>, <c>stat</c> and <c>uploads</c></summary>
internal sealed class FileReports(FileArguments shared)
{
    private readonly Option<bool> _deleted = NewOption.Flag("--deleted", "List the files that were recently deleted or moved away, in all subdirectories.");
    private readonly Option<int?> _limit = CountOption.CreateOptional("--limit", "Stop after this many entries. Default: no limit.", 1, int.MaxValue);
    private readonly Option<bool> _copies = NewOption.Flag("--copies", "Also show the blocks, and the disks that hold their copies.");
    private readonly Option<bool> _abort = NewOption.Flag("--abort", "Abort the uploads and free their space. An upload that is still running then fails.");

    public Symbol[] ListSymbols => [shared.Prefix, shared.Recursive, _deleted, _limit, shared.MaxStale];

    public Symbol[] StatSymbols => [shared.Path, _copies, shared.Revision, shared.MaxStale];

    public Symbol[] UploadsSymbols => [shared.Prefix, _abort];

    public async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (path, isDeleted) = (arguments.GetValue(shared.Prefix) ?? "", arguments.GetValue(_deleted));
        var (files, directory, isRecursive) = (session.Store.Files, FileArguments.AsDirectory(path), arguments.GetValue(shared.Recursive) || isDeleted);
        var options = new FileListOptions
        {
            Delimiter = isRecursive ? null : "/",
            ListsDeleted = isDeleted,
            MaxStaleness = arguments.GetValue(shared.MaxStale),
            Timeout = session.PageTimeout,
        };

        // A path without a slash can be a file and a directory at once. That file is the first entry with its prefix.
        var entries = isDeleted ? files.ListAsync(path, options, cancellationToken).Where(IsSelected)
            : directory == path ? files.ListAsync(path, options, cancellationToken)
            : files.ListAsync(path, options with { PageSize = 1 }, cancellationToken).Take(1).Where(entry => entry.Path == path)
                .Concat(files.ListAsync(directory, options, cancellationToken));
        var (exists, left) = (path.Length == 0, arguments.GetValue(_limit) ?? long.MaxValue);
        await foreach (var entry in entries)
        {
            exists = true;
            if (!isRecursive && entry is { File.Size: 0 } && entry.Path == directory)
            {
                continue;
            }

            var output = entry.IsDirectory ? new FileOutput(entry.Path, Directory: true) : FileOutput.Of(entry.File);
            session.WriteResult(
                output, FileJson.Default.FileOutput, $"{output.Modified,-24}  {output.Revision,10}  {output.Size,13}  {TerminalText.Plain(entry.Path)}");
            if (--left == 0)
            {
                break;
            }
        }

        return exists ? ExitCode.Ok : throw new FailureException(ErrorCode.NotFound, $"There is no {(isDeleted ? "deleted " : "")}file or directory '{path}'.");

        bool IsSelected(FileListEntry entry) => entry.Path == path || entry.Path.StartsWith(directory, StringComparison.Ordinal);
    }

    public async Task<ExitCode> StatAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (files, path) = (session.Store.Files, arguments.GetRequiredValue(shared.Path));
        var file = await files.GetInfoAsync(path, shared.ReadFreshness(arguments), cancellationToken) ?? throw FileChangeReport.NotFound(path);
        var output = FileOutput.Of(file) with
        {
            Blocks = arguments.GetValue(_copies) ? await files.ListBlocksAsync(file, cancellationToken).ToListAsync(cancellationToken) : null,
        };
        return session.WriteResult(output, FileJson.Default.FileOutput, Describe(output).Select(TerminalText.Plain));
    }

    public async Task<ExitCode> UploadsAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var files = session.Store.Files;
        await foreach (var upload in files.ListUploadsAsync(arguments.GetValue(shared.Prefix) ?? "", cancellationToken))
        {
            var isAborted = arguments.GetValue(_abort) && await files.ResumeUploadAsync(upload.Id, options: null, cancellationToken) is { } open
                && await open.AbortAsync(cancellationToken);
            var output = new UploadOutput(
                upload.Id, upload.Path, FileOutput.Show(upload.Created), FileOutput.Show(upload.ExpiresAt), isAborted ? "aborted" : null);
            session.WriteResult(
                output, FileJson.Default.UploadOutput, $"{(isAborted ? "aborted " : "")}{upload.Id}  {output.Created}  {TerminalText.Plain(upload.Path)}");
        }

        return ExitCode.Ok;
    }

    private static IEnumerable<string> Describe(FileOutput file)
    {
        (string Name, object? Value)[] rows =
        [
            ("path", file.Path), ("size", file.Size), ("revision", file.Revision), ("modified", file.Modified), ("type", file.ContentType),
            ("crc32c", file.Crc32c), ("expires", file.Expires), ("lease", file.Lease), ("version", file.Version), ("lock", file.DescribeProtection()),
            .. file.Metadata?.Select(static pair => ("meta", (object?)$"{pair.Key}={pair.Value}")) ?? [],
            ("blocks", file.Blocks is [] ? "none; the bytes are stored with the name" : file.Blocks?.Count),
        ];
        return rows.Where(static row => row.Value is not null).Select(static row => $"{row.Name,-9} {row.Value}").Concat(Describe(file.Blocks ?? []));
    }

    private static IEnumerable<string> Describe(IReadOnlyList<BlockEntry> blocks)
    {
        var table = new TextTable("#offset", "#size", "copies");
        foreach (var block in blocks)
        {
            var copies = block.Copies.Select(static copy => $"{copy.Datacenter ?? "?"}:{copy.Disk}{(copy.Damaged ? " (damaged)" : "")}");
            table.Add($"{block.Offset}", $"{block.Size}", string.Join(", ", copies));
        }

        return blocks.Count == 0 ? [] : table.Lines().Prepend("");
    }
}
