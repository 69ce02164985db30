using System.CommandLine;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file put</c> and <c>append</c></summary>
internal sealed class FileUploads(FileArguments shared)
{
    private readonly Argument<string> _local = new("local") { Description = "The local file, or - for standard input." };
    private readonly Option<string?> _contentType = NewOption.Text("--content-type", "TYPE", "The content type to store with the file, in printable ASCII.");
    private readonly Option<string[]> _metadata = NewOption.Texts("--meta", "NAME=VALUE", "Metadata to store with the file.");
    private readonly Option<bool> _resume = NewOption.Flag("--resume", "Continue an interrupted upload to this path, and send only the parts that differ.");
    private readonly Option<long?> _offset = FileArguments.CreateByteCount("--offset", "Only if the file has exactly this size.");

    public Symbol[] PutSymbols => [_local, shared.Path, shared.Recursive, _resume, .. Description, .. shared.ForWrite];

    public Symbol[] AppendSymbols => [_local, shared.Path, _offset, .. Description, .. shared.ForWrite];

    private Symbol[] Description => [_contentType, _metadata, shared.TimeToLive, shared.Lease];

    public async Task<ExitCode> PutAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (local, target, resumes) = (arguments.GetRequiredValue(_local), arguments.GetRequiredValue(shared.Path), arguments.GetValue(_resume));
        var options = ReadOptions(arguments, new FileWriteOptions());
        var isDirectory = local != InputFile.Standard && Directory.Exists(local);
        if (shared.IsRecursive(arguments) != isDirectory)
        {
            throw new UsageException(isDirectory ? $"'{local}' is a directory. Use -r to upload it." : $"-r needs a directory, but '{local}' is not one.");
        }

        if (isDirectory)
        {
            return await PutDirectoryAsync(session, local, FileArguments.AsDirectory(target), options, resumes, cancellationToken);
        }

        var path = FileArguments.TargetOf(target, local == InputFile.Standard ? "" : Path.GetFileName(local));
        var (report, progress) = (new FileChangeReport(session, shared.ReadId(arguments)), new TransferProgress());
        options = options with { IdempotencyKey = report.Id };
        await using var source = InputFile.Open(session, local);
        if (source is FileStream { CanSeek: true } file && local != InputFile.Standard)
        {
            var upload = new LocalUpload(session.Store.Files, file, path, options with { Progress = progress });
            try
            {
                await progress.ShowAsync(session, path, file.Length, upload.SendAsync(resumes, cancellationToken));
                return report.Write(await report.RunAsync(() => upload.CommitAsync(cancellationToken), cancellationToken));
            }
            catch (Exception e) when (upload.IsResumable && e is StoreException or OperationCanceledException)
            {
                session.Notify("ostore: The parts that have arrived are kept. Run the same command with --resume to continue.");
                throw;
            }
        }

        arguments.Refuse("on a pipe", _resume);
        await using var stream = await session.Store.Files.CreateAsync(path, options, cancellationToken);
        await progress.ShowAsync(session, path, total: null, progress.CopyAsync(source, stream, long.MaxValue, cancellationToken));
        return report.Write(await report.RunAsync(() => stream.CommitAsync(cancellationToken), cancellationToken));
    }

    public async Task<ExitCode> AppendAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var report = new FileChangeReport(session, shared.ReadId(arguments));
        var options = ReadOptions(arguments, new FileAppendOptions { Offset = arguments.GetValue(_offset) });
        var bytes = await InputFile.ReadAsync(session, arguments.GetRequiredValue(_local), FileLimits.MaxBlockBytes, "append", cancellationToken);
        var path = arguments.GetRequiredValue(shared.Path);
        options = options with { IdempotencyKey = report.Id };
        return report.Write(
            await report.RunAsync(() => session.Store.Files.AppendAsync(path, bytes, options, cancellationToken), cancellationToken), "appended");
    }

    private static Task<ExitCode> PutDirectoryAsync(
        CliSession session, string local, string target, FileWriteOptions options, bool resumes, CancellationToken cancellationToken)
    {
        var (run, files) = (new DirectoryRun(session, target, "uploaded"), session.Store.Files);
        var entries = Walk(new DirectoryInfo(local), target, run).ToAsyncEnumerable();
        return run.RunAsync(entries, static next => next.Entry is FileInfo { Exists: true } file ? file.Length : 0, PutEntryAsync, cancellationToken);

        async ValueTask PutEntryAsync((FileSystemInfo Entry, string Path) next, CancellationToken end)
        {
            try
            {
                // Pipes and devices have the length 0, and opening one could block for ever.
                if (next.Entry is not FileInfo { Length: > 0 })
                {
                    await run.CountAsync(files.WriteAsync(next.Path, ReadOnlyMemory<byte>.Empty, options, end));
                    return;
                }

                await using var file = File.OpenRead(next.Entry.FullName);
                var upload = new LocalUpload(files, file, next.Path, options);
                await upload.SendAsync(resumes, end);
                await run.CountAsync(upload.CommitAsync(end));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
            {
                run.Skip(next.Entry.FullName, e.Message);
            }
        }
    }

    /// <summary>Returns the files and the empty directories below a directory, each with its path in the store.</summary>
    private static IEnumerable<(FileSystemInfo Entry, string Path)> Walk(DirectoryInfo directory, string path, DirectoryRun run)
    {
        FileSystemInfo[] entries;
        try
        {
            entries = directory.GetFileSystemInfos();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            run.Skip(directory.FullName, e.Message);
            return [];
        }

        return entries.Length == 0 && path.Length > 0 ? [(directory, path)] : entries.SelectMany(Visit);

        IEnumerable<(FileSystemInfo Entry, string Path)> Visit(FileSystemInfo entry)
        {
            if (entry.LinkTarget is null)
            {
                return entry is DirectoryInfo child ? Walk(child, $"{path}{entry.Name}/", run) : [(entry, path + entry.Name)];
            }

            run.Skip(entry.FullName, "It is a symbolic link.");
            return [];
        }
    }

    private T ReadOptions<T>(ParseResult arguments, T options)
        where T : FileWriteOptions
    {
        Dictionary<string, string> metadata = [];
        foreach (var pair in arguments.GetValue(_metadata) ?? [])
        {
            if (pair.Split('=', 2) is not [var name, var value] || !metadata.TryAdd(name.ToLowerInvariant(), value))
            {
                throw new UsageException($"--meta is '{pair}'; it must be NAME=VALUE, with a name that is given only once.");
            }
        }

        return (T)((FileWriteOptions)options with
        {
            Condition = shared.ReadCondition(arguments),
            ContentType = arguments.GetValue(_contentType),
            Metadata = metadata,
            TimeToLive = arguments.GetValue(shared.TimeToLive),
            Lease = arguments.GetValue(shared.Lease),
        });
    }
}
