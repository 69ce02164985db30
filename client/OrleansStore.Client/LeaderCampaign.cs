using Microsoft.Extensions.Logging;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>The loop behind <c>RunAsLeaderAsync</c>: wins the lock, runs the work for one term, and campaigns again.</summary>
internal static partial class LeaderCampaign
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxFailurePause = TimeSpan.FromSeconds(5);

    private enum TermEnd
    {
        Finished = 1,
        LockLost = 2,
        StoreFailed = 3,
    }

    // Every await before the work keeps the caller's context, so that the work starts on the caller's scheduler in every term.
    public static async Task RunAsync(
        IStore store, string name, Func<StoreLock, CancellationToken, Task> work, LockOptions? options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(work);
        var key = StoreKey.FromText(name);
        var logger = ClientSettings.Of(store).Logger;
        var pause = RetryPause;
        while (true)
        {
            var held = await ElectAsync(store, key, options, onOutage: null, cancellationToken).ConfigureAwait(continueOnCapturedContext: true);
            var clock = LockExtensions.SourceOf(store).LockClock;
            var electedAt = clock.GetTimestamp();
            LogWon(logger, held.Name, held.FencingToken);
            var end = await RunTermAsync(held, work, logger, cancellationToken).ConfigureAwait(continueOnCapturedContext: true);
            if (end == TermEnd.Finished)
            {
                LogEnded(logger, held.Name);
                return;
            }

            if (end == TermEnd.LockLost)
            {
                LogLost(logger, held.Name);
            }

            if (end == TermEnd.StoreFailed)
            {
                // Back off, so that work that keeps failing does not flood the store with elections. A long term starts the backoff again.
                pause = clock.GetElapsedTime(electedAt) > MaxFailurePause ? RetryPause : pause;
                await Task.Delay(pause, clock, cancellationToken).ConfigureAwait(continueOnCapturedContext: true);
                pause = pause * 2 < MaxFailurePause ? pause * 2 : MaxFailurePause;
            }
        }
    }

    /// <summary>Waits for the lock through any outage of the store, and calls <paramref name="onOutage"/> for each failed attempt.</summary>
    /// <exception cref="StoreException">The store refused the request for good, or <see cref="LockOptions.Wait"/> has passed.</exception>
    public static async Task<StoreLock> ElectAsync(
        IStore store, StoreKey name, LockOptions? options, Action<StoreException>? onOutage, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await store.AcquireLockAsync(name, options, cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException e) when (IsTemporary(e))
            {
                onOutage?.Invoke(e);
                await Task.Delay(RetryPause, LockExtensions.SourceOf(store).LockClock, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    [LoggerMessage(10, LogLevel.Information, "This process won the leadership of '{Name}', with fencing token {FencingToken}.")]
    private static partial void LogWon(ILogger logger, StoreKey name, ulong fencingToken);

    [LoggerMessage(11, LogLevel.Warning, "This process lost the leadership of '{Name}'. It campaigns again.")]
    private static partial void LogLost(ILogger logger, StoreKey name);

    [LoggerMessage(12, LogLevel.Information, "This process gives up the leadership of '{Name}', because its work has ended or was cancelled.")]
    private static partial void LogEnded(ILogger logger, StoreKey name);

    [LoggerMessage(13, LogLevel.Warning, "The work of the leader of '{Name}' failed temporarily. This process releases the lock and campaigns again.")]
    private static partial void LogInterrupted(ILogger logger, Exception error, StoreKey name);

    [LoggerMessage(14, LogLevel.Error, "The work of the leader of '{Name}' failed. This process releases the lock and ends its campaign.")]
    private static partial void LogFailed(ILogger logger, Exception error, StoreKey name);

    // An unknown outcome is not marked as transient, because the write must not simply be repeated. It is still a symptom of an outage.
    private static bool IsTemporary(StoreException error) => error.IsTransient || error.Code == ErrorCode.OutcomeUnknown;

    private static async Task<TermEnd> RunTermAsync(
        StoreLock held, Func<StoreLock, CancellationToken, Task> work, ILogger logger, CancellationToken cancellationToken)
    {
        await using var release = held.ConfigureAwait(false);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, held.HandleLostToken);
        try
        {
            await work(held, end.Token).ConfigureAwait(false);

            // Work may return normally when its token is cancelled.
            return held.IsLost && !cancellationToken.IsCancellationRequested ? TermEnd.LockLost : TermEnd.Finished;
        }
        catch (Exception e) when (e is OperationCanceledException or StoreException { Code: ErrorCode.LockLost }
            && held.HandleLostToken.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return TermEnd.LockLost;
        }
        catch (StoreException e) when (IsTemporary(e))
        {
            LogInterrupted(logger, e, held.Name);
            return TermEnd.StoreFailed;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogEnded(logger, held.Name);
            throw;
        }
        catch (Exception e)
        {
            LogFailed(logger, e, held.Name);
            throw;
        }
    }
}
