using OrleansStore.Cli.Mirror.Sources;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Mirror;

/// <summary>Makes the target equal to the source, and keeps it so.</summary>
/// <remarks>
/// A pass lists both sides, writes the differences, and then follows the source's changes. A failure that may have lost a change begins a new pass, as a
/// restart of the command does. The mirror therefore stores no position.
/// </remarks>
internal sealed class MirrorRun(CliSession session, IMirrorSource source, MirrorTarget target)
{
    // A command that ends by itself gives up after this many passes.
    private const int MaxPassesOfOneCopy = 5;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    private TimeSpan _pause = FirstPause;

    // Until both sides have answered once, a failure is more likely a wrong address than an outage, and ends the command.
    private bool _hasStarted;
    private bool _hasCopied;

    /// <summary>Whether the first copy may replace records that no mirror wrote.</summary>
    public bool Overwrites { get; init; }

    /// <summary>Whether to follow the source after the copy. Otherwise the two sides are compared, and the run ends.</summary>
    public bool Follows { get; init; }

    public async Task<ExitCode> RunAsync(CancellationToken cancellationToken)
    {
        for (var passes = 1; ; passes++)
        {
            try
            {
                await (passes == 1 ? Task.CompletedTask : PauseAsync(cancellationToken));
                return await RunPassAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (Follows && _hasCopied && cancellationToken.IsCancellationRequested)
            {
                return ExitCode.Ok;
            }
            catch (Exception e) when (_hasStarted && IsTemporary(e) && (Follows || passes < MaxPassesOfOneCopy))
            {
                session.Notify($"ostore: {e.Message} The mirror will compare all keys again.");
            }
        }
    }

    private static bool IsTemporary(Exception failure) => failure is SourceException { Fault: not SourceFault.Refused } or StoreException { IsTransient: true }
        or StoreException { Code: ErrorCode.Unavailable or ErrorCode.Throttled or ErrorCode.OutcomeUnknown or ErrorCode.LeaseEnded or ErrorCode.Compacted }
        or StoreException { Code: ErrorCode.PreconditionFailed };

    /// <summary>Runs the copy together with the keep-alives and the watch for other clients. The first of them to end stops the others.</summary>
    private async Task<ExitCode> RunPassAsync(CancellationToken cancellationToken)
    {
        using var pass = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var listing = await source.ListAsync(pass.Token);
        await target.PrepareAsync(pass.Token);
        _hasStarted = true;

        var leases = new StandInLeases(target.Store, session.Host.Time);
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var work = WorkAsync();
        Task[] tasks = [work, target.WatchForClientsAsync(opened, pass.Token), leases.KeepAliveAsync(pass.Token)];
        var first = await Task.WhenAny(tasks);
        await pass.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
        return await work;

        async Task<ExitCode> WorkAsync()
        {
            await opened.Task.WaitAsync(pass.Token);
            var writer = new MirrorWriter(target, leases, session.Notify) { Overwrites = Overwrites && !_hasCopied };
            await CopyAsync(listing.Revision, listing.Records, writer, pass.Token);
            (_hasCopied, _pause, writer.Overwrites) = (true, FirstPause, false);
            Report("copied", "Copied", listing.Revision, writer);
            return Follows ? await FollowAsync(listing.Revision, writer, pass.Token) : await MirrorCheck.RunAsync(session, source, target, pass.Token);
        }
    }

    private async Task CopyAsync(ulong revision, IAsyncEnumerable<SourceRecord> records, MirrorWriter writer, CancellationToken cancellationToken)
    {
        var mayBeEmpty = writer.Overwrites || !await target.RequireOnlyMirroredAsync(cancellationToken);
        await target.StayAboveAsync(revision, cancellationToken);
        var checkedRecords = RequireAnyAsync(records, mayBeEmpty);
        await foreach (var pair in Comparison.MergeAsync(checkedRecords, target.ScanAsync(includeValues: true, cancellationToken), cancellationToken))
        {
            // A key with a lifetime moves to a lease of this pass, because nothing renews the leases of earlier ones.
            if (pair.Difference is not null || pair.Source!.Lifetime is not null || !MirrorTarget.IsMirrored(pair.Target!))
            {
                await writer.AddAsync(pair.Source ?? new SourceRecord(pair.Key, null), cancellationToken);
            }
        }

        await writer.FlushAsync(cancellationToken);
    }

    /// <summary>Passes a listing on. An empty one usually comes from a wrong address, prefix or token, so it must not erase an earlier copy.</summary>
    private async IAsyncEnumerable<SourceRecord> RequireAnyAsync(IAsyncEnumerable<SourceRecord> records, bool mayBeEmpty)
    {
        const string Empty = "The source has no keys with this prefix, or its credentials may not read them.";
        var isEmpty = true;
        await foreach (var record in records)
        {
            isEmpty = false;
            yield return record;
        }

        if (isEmpty && !mayBeEmpty)
        {
            throw new FailureException(new Failure(
                ExitCode.PreconditionFailed, "source-empty", $"{Empty} The earlier copy was kept.", "To delete that copy, add --overwrite."));
        }

        if (isEmpty)
        {
            session.Notify($"ostore: {Empty}");
        }
    }

    /// <summary>Applies the source's changes until an exception ends it. After a lost connection it goes on from the last revision that it wrote.</summary>
    private async Task<ExitCode> FollowAsync(ulong revision, MirrorWriter writer, CancellationToken cancellationToken)
    {
        var (time, isInterrupted) = (session.Host.Time, false);
        for (long? reportedAt = null; ; await PauseAsync(cancellationToken))
        {
            try
            {
                await foreach (var (reached, changes) in source.FollowAsync(revision, cancellationToken))
                {
                    if (isInterrupted)
                    {
                        session.Notify("ostore: The source answers again.");
                    }

                    await target.StayAboveAsync(reached, cancellationToken);
                    foreach (var change in changes)
                    {
                        await writer.AddAsync(change, cancellationToken);
                    }

                    await writer.FlushAsync(cancellationToken);
                    (revision, isInterrupted, _pause) = (reached, false, FirstPause);
                    if (changes.Count > 0 && (reportedAt is not { } last || time.GetElapsedTime(last) >= ReportInterval))
                    {
                        reportedAt = time.GetTimestamp();
                        Report("following", "Followed", revision, writer);
                    }
                }
            }
            catch (SourceException e) when (e.Fault == SourceFault.Unavailable)
            {
                session.Notify($"ostore: {e.Message} The mirror will go on from revision {revision}.");
                isInterrupted = true;
            }
        }
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(_pause, session.Host.Time, cancellationToken);
        _pause = _pause < LongestPause ? 2 * _pause : _pause;
    }

    private void Report(string name, string verb, ulong revision, MirrorWriter writer)
    {
        session.WriteResult(
            new ProgressOutput(name, revision, writer.Written, writer.Deleted, writer.Skipped),
            MirrorJson.Default.ProgressOutput,
            $"{verb} up to revision {revision} of the source: {writer.Written} written, {writer.Deleted} deleted, {writer.Skipped} skipped.");
        session.Flush();
    }
}
