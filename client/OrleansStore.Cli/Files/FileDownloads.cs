using System.CommandLine;
using System.Runtime.CompilerServices;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Transfer;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file get</c> and <c>cat</c></summary>
internal sealed class FileDownloads(FileArguments shared)
{
    private readonly Argument<string> _local = new("local")
    {
        Description = "The local file or directory, or - for standard output. Default: the current directory.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<long?> _offset = FileArguments.CreateByteCount("--offset", "Start at this position. Default: 0.");
    private readonly Option<long?> _length = FileArguments.CreateByteCount("--length", "Stop after this many bytes. Default: at the end of the file.");

    public Symbol[] GetSymbols => [shared.Path, _local, shared.Recursive, shared.Revision, shared.MaxStale];

    public Symbol[] CatSymbols => [shared.Path, _offset, _length, shared.Revision, shared.MaxStale];

    public async Task<ExitCode> GetAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (path, local) = (arguments.GetRequiredValue(shared.Path), arguments.GetValue(_local) ?? ".");
        if (shared.IsRecursive(arguments))
        {
            return local == InputFile.Standard
                ? throw new UsageException("-r cannot write to standard output. Give a local directory.")
                : await GetDirectoryAsync(session, FileArguments.AsDirectory(path), local, shared.ReadFreshness(arguments), cancellationToken);
        }

        if (local == InputFile.Standard)
        {
            return await CatAsync(session, arguments, cancellationToken);
        }

        await using var source = await OpenAsync(session, arguments, cancellationToken);
        if (Directory.Exists(local) || Path.EndsInDirectorySeparator(local))
        {
            local = LocalTree.IsName(FileArguments.NameOf(path))
                ? Path.Join(Directory.CreateDirectory(local).FullName, FileArguments.NameOf(path))
                : throw new UsageException($"The last segment of '{path}' cannot be a local name. Give the name of the local file.");
        }

        var progress = new TransferProgress();
        await using (var device = ExportFile.TryOpenDevice(local))
        {
            await progress.ShowAsync(session, path, source.Length, device is null
                ? SaveAsync(source, ExportFile.Resolve(local), progress, cancellationToken)
                : progress.CopyAsync(source, device, source.Length, cancellationToken));
            if (device is not null)
            {
                // The device may be standard output, where a result would become part of the bytes.
                return ExitCode.Ok;
            }
        }

        return session.WriteResult(
            FileOutput.Of(source.Info) with { Status = "downloaded" },
            FileJson.Default.FileOutput,
            $"downloaded {TerminalText.Plain(path)} at revision {source.Info.Revision.Value}: {source.Length} bytes");
    }

    public async Task<ExitCode> CatAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        await using var source = await OpenAsync(session, arguments, cancellationToken);
        source.Position = arguments.GetValue(_offset) ?? 0;
        var length = Math.Min(arguments.GetValue(_length) ?? long.MaxValue, source.Length);
        await new TransferProgress().CopyAsync(source, session.Host.Output, length, cancellationToken);
        return ExitCode.Ok;
    }

    private static Task<ExitCode> GetDirectoryAsync(CliSession session, string path, string local, ReadOptions options, CancellationToken cancellationToken)
    {
        var (run, files) = (new DirectoryRun(session, path, "downloaded"), session.Store.Files);
        return run.RunAsync(PlanAsync(cancellationToken), static next => next.Size, GetEntryAsync, cancellationToken);

        // Local paths are chosen in the order of the list, so that the same file wins a conflict every time.
        async IAsyncEnumerable<(string Path, string Local, long Size)> PlanAsync([EnumeratorCancellation] CancellationToken end)
        {
            LocalTree? tree = null;
            await foreach (var entry in files.ListAsync(path, new() { Timeout = session.PageTimeout, MaxStaleness = options.MaxStaleness }, end))
            {
                tree ??= new LocalTree(Directory.CreateDirectory(local).FullName);
                string? target;
                try
                {
                    target = tree.Prepare(entry.Path[path.Length..]);
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException)
                {
                    run.Skip(entry.Path, e.Message);
                    continue;
                }

                if (target is not null)
                {
                    yield return (entry.Path, target, entry.File!.Size);
                }
                else if (entry.File is { Size: 0 } marker)
                {
                    run.Count(marker);
                }
                else
                {
                    run.Skip(entry.Path, "Its path ends with a slash, but it is not empty. Download it by itself under another name.");
                }
            }
        }

        async ValueTask GetEntryAsync((string Path, string Local, long Size) next, CancellationToken end)
        {
            try
            {
                await using var source = await files.OpenReadAsync(next.Path, options, end);
                await SaveAsync(source, next.Local, new TransferProgress(), end);
                run.Count(source.Info);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or StoreException { Code: ErrorCode.NotFound or ErrorCode.FileDamaged })
            {
                run.Skip(next.Path, e.Message);
            }
        }
    }

    /// <summary>Writes a file under a temporary name, and renames it when it is complete, verified and on disk.</summary>
    private static async Task SaveAsync(StoreFileReadStream source, string local, TransferProgress progress, CancellationToken cancellationToken)
    {
        var directory = Path.GetDirectoryName(Path.GetFullPath(local));
        var partial = Directory.Exists(directory)
            ? Path.Join(directory, $".ostore-{Guid.NewGuid():N}.partial")
            : throw new DirectoryNotFoundException($"The directory '{directory}' does not exist. Create it first.");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0, PreallocationSize = source.Length };
        if (!OperatingSystem.IsWindows() && File.Exists(local))
        {
            // Replacing a private file must not make its content readable for others.
            options.UnixCreateMode = File.GetUnixFileMode(local) & ~(UnixFileMode.SetUser | UnixFileMode.SetGroup);
        }

        var target = new FileStream(partial, options);
        try
        {
            await using (target)
            {
                await progress.CopyAsync(source, target, source.Length, cancellationToken);
                File.SetLastWriteTimeUtc(target.SafeFileHandle, source.Info.Modified.UtcDateTime);
                target.Flush(flushToDisk: true);
            }

            File.Move(partial, local, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private async Task<StoreFileReadStream> OpenAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var path = arguments.GetRequiredValue(shared.Path);
        return await session.Store.Files.TryOpenReadAsync(path, shared.ReadFreshness(arguments), cancellationToken) ?? throw FileChangeReport.NotFound(path);
    }
}
