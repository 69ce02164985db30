using System.CommandLine;
using System.Runtime.CompilerServices;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file undelete</c></summary>
internal sealed class FileUndeletion(FileArguments shared)
{
    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "With -r: count the files, and restore nothing.");
    private readonly Option<bool> _removeMarkers = NewOption.Flag(
        "--remove-markers", "With -r: remove the delete markers instead of copying the files. That needs no space, but `rewind` then misses the deletions.");

    private readonly Option<TimeSpan?> _since = DurationOption.CreateOptional(
        "--since", "With -r, in a directory with versioning: take only the files that were deleted within this time.",
        TimeSpan.FromSeconds(1), TimeSpan.FromDays(36_500));

    public Symbol[] Symbols => [shared.Path, shared.Recursive, _since, _dryRun, _removeMarkers, shared.Revision, .. shared.ForWrite];

    public async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var path = arguments.GetRequiredValue(shared.Path);
        if (shared.IsRecursive(arguments))
        {
            return await RestoreDirectoryAsync(session, arguments, FileArguments.AsDirectory(path), cancellationToken);
        }

        arguments.Refuse("without --recursive", _since, _dryRun, _removeMarkers);
        var report = new FileChangeReport(session, shared.ReadId(arguments));
        var options = new FileUndeleteOptions
        {
            Revision = shared.ReadRevision(arguments),
            Condition = shared.ReadCondition(arguments),
            IdempotencyKey = report.Id,
        };
        return report.Write(await report.RunAsync(() => session.Store.Files.UndeleteAsync(path, options, cancellationToken), cancellationToken), "restored");
    }

    /// <summary>Lists the files below delete markers, and then those that were deleted without versioning and are still in the history.</summary>
    private static async IAsyncEnumerable<StoreFileInfo> ListDeletedAsync(
        CliSession session, string directory, DateTimeOffset? since, DirectoryRun run, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (files, hasMarkers) = (session.Store.Files, false);
        await foreach (var path in PathHistory.ListAsync(session, directory, static version => !version.IsDeleteMarker, cancellationToken))
        {
            hasMarkers |= path.IsDeleted;
            if (path is { Wanted: { } file, Successor.Versioning.Since: var deleted } && (since is null || deleted >= since))
            {
                yield return file;
            }
            else if (path.Wanted is not null)
            {
                run.LeaveAlone();
            }
        }

        await foreach (var entry in files.ListAsync(directory, new() { ListsDeleted = true, Timeout = session.PageTimeout }, cancellationToken))
        {
            if (hasMarkers && await HasKeptFileAsync(session, entry.Path, cancellationToken))
            {
                continue;
            }

            // The history does not say when a file was deleted.
            if (since is null)
            {
                yield return entry.File!;
            }
            else
            {
                run.LeaveAlone();
            }
        }
    }

    private static ValueTask<bool> HasKeptFileAsync(CliSession session, string path, CancellationToken cancellationToken) =>
        session.Store.Files.ListAsync(path, new() { ListsVersions = true, PageSize = 4, Timeout = session.PageTimeout }, cancellationToken)
            .TakeWhile(entry => entry.Path == path)
            .AnyAsync(static entry => !entry.File!.Versioning!.IsDeleteMarker, cancellationToken);

    private async Task<ExitCode> RestoreDirectoryAsync(CliSession session, ParseResult arguments, string directory, CancellationToken cancellationToken)
    {
        var since = session.Host.Time.GetUtcNow() - arguments.GetValue(_since);
        if (since is not null && (await session.Store.Files.Versions.GetSettingsAsync(directory, cancellationToken)).State == VersioningState.Off)
        {
            throw new UsageException("--since needs a directory with versioning, because only delete markers have the time of a deletion.");
        }

        var removesMarkers = arguments.GetValue(_removeMarkers);
        var run = new DirectoryRun(session, directory, "restored") { IsDryRun = arguments.GetValue(_dryRun) };
        if (!removesMarkers && !run.IsDryRun && !await HasQuotaForCopiesAsync(session, directory, since, cancellationToken))
        {
            throw new StoreException(
                ErrorCode.QuotaExceeded, "Copies of the files would exceed the quota, so nothing was restored. Raise the quota, or pass --remove-markers.");
        }

        // The failure of one file does not cancel the writes of the others, so that the reported count is right.
        return await run.RunAsync(
            ListDeletedAsync(session, directory, since, run, cancellationToken),
            static file => file.Size,
            (file, _) => run.WriteAsync(file, () => RestoreAsync(file)),
            cancellationToken);

        // A file that is named by its version is copied, so its delete marker stays.
        ValueTask<FileWriteResult> RestoreAsync(StoreFileInfo file) => session.Store.Files.UndeleteAsync(
            file.Path, file.Versioning is null || removesMarkers ? null : new() { Revision = file.Revision, Condition = WriteCondition.NotExists },
            cancellationToken);
    }

    // Copying until the store refuses would restore only some files, and leave no quota for the application.
    private static async Task<bool> HasQuotaForCopiesAsync(CliSession session, string directory, DateTimeOffset? since, CancellationToken cancellationToken) =>
        await FileQuota.FindFreeBytesAsync(session, onUnknown: null, cancellationToken) is not { } free
        || await ListDeletedAsync(session, directory, since, new DirectoryRun(session, directory, "counted"), cancellationToken)
            .Select(static file => file.Versioning is null ? 0 : file.Size).SumAsync(cancellationToken) <= free;
}
