using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary>Refuses a rewind before its first change if it could not bring the whole state back.</summary>
internal sealed class RewindCheck(CliSession session, string directory, DateTimeOffset time)
{
    private const string UnknownHint = "Choose a later time, or restore a backup. --force goes by the versions that are kept, and deletes the other files.";

    public async Task RequireVersioningAsync(CancellationToken cancellationToken)
    {
        if ((await session.Store.Files.Versions.GetSettingsAsync(directory, cancellationToken)).State is VersioningState.Off or VersioningState.Suspended)
        {
            throw new FailureException(
                ErrorCode.PreconditionFailed,
                $"Versioning is not enabled for '{TerminalText.Plain(directory)}', so a rewind would destroy its present files. Nothing changed.",
                "If it was enabled at that time, enable it again with `ostore file versioning`. Otherwise restore the directory from a backup.");
        }
    }

    /// <summary>Checks that the versions tell the state of that time, unless the rewind is forced, and that the copies fit into the quota.</summary>
    public async Task RequireFeasibleAsync(IAsyncEnumerable<PathHistory> paths, bool isForced, CancellationToken cancellationToken)
    {
        if (!isForced && await session.Store.Files.GetInfoAsync(BucketMarker.Above(directory) ?? directory, cancellationToken) is { } marker
            && BucketMarker.FindVersionedSince(marker) is { } since && time.ToUnixTimeMilliseconds() < since.UnixMilliseconds)
        {
            throw new FailureException(
                ErrorCode.PreconditionFailed, $"Versioning began only at {since}, so the files before that are unknown. Nothing changed.", UnknownHint);
        }

        var copiedBytes = 0L;
        await foreach (var path in paths.WithCancellation(cancellationToken))
        {
            if (path.HasGap && !isForced)
            {
                throw new FailureException(
                    ErrorCode.PreconditionFailed,
                    $"'{TerminalText.Plain(path.Path)}' was changed without versioning after that time, so its earlier state is unknown. Nothing changed.",
                    UnknownHint);
            }

            copiedBytes += path is { Wanted: { } wanted, Successor: not null } && !FileRewind.LooksRestored(path) ? wanted.Size : 0;
        }

        await (copiedBytes > 0 ? RequireQuotaAsync(copiedBytes, cancellationToken) : Task.CompletedTask);
    }

    private async Task RequireQuotaAsync(long copiedBytes, CancellationToken cancellationToken)
    {
        var free = await FileQuota.FindFreeBytesAsync(
            session, reason => session.Notify($"ostore: The quota of files was not checked. {reason}"), cancellationToken);
        if (copiedBytes > free)
        {
            throw new FailureException(
                ErrorCode.QuotaExceeded,
                $"The copies need {copiedBytes} bytes, but the quota of files has only {free} left. Nothing changed.",
                $"Raise it with `ostore keyspace set {session.Keyspace ?? StoreKeyspace.DefaultName} --quota-file-bytes SIZE`.");
        }
    }
}
