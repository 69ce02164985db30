using Microsoft.Extensions.Logging;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Runs the steps of the formation one at a time, so that each is decided from the durable state and never during a write.</summary>
/// <remarks>A step that fails on a full disk is retried. After any other failure, no further step runs.</remarks>
internal sealed class StepRunner(
    FormationState state,
    PeerReports peers,
    PlaintextGuard plaintext,
    Bootstrapper bootstrapper,
    RestoreDetector restores,
    OutdatedDataHandler outdated,
    FeatureLevelUpgrader upgrader,
    TopologyRegister register,
    ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private volatile Exception? _failure;
    private TaskCompletionSource? _joinCompleted;
    private bool _isRunning;
    private bool _isRunRequested;
    private bool _isDiskFull;
    private MonotonicTime _nextRetry;

    /// <summary>Raised when a step fails, but not when it is cancelled.</summary>
    public event Action<Exception>? Failed;

    /// <summary>The error that ended the steps; null while they continue. Safe from any thread.</summary>
    public Exception? Failure => _failure;

    /// <summary>Runs steps until none has work, unless they are already running.</summary>
    public void Run()
    {
        _isRunRequested = true;
        if (!_isRunning)
        {
            _isRunning = true;
            _ = RunAsync();
        }
    }

    public void Tick(MonotonicTime now)
    {
        register.SetTime(now);
        var isRetryDue = now >= _nextRetry && (_isDiskFull || outdated.NeedsRetry || state.Record.Register is not null);
        if (isRetryDue)
        {
            outdated.NeedsRetry = false;
            _nextRetry = now + RetryInterval;
        }

        if (isRetryDue || register.IsChanging)
        {
            Run();
        }
    }

    /// <inheritdoc cref="StoreFormation.CompleteJoinAsync"/>
    public Task CompleteJoinAsync()
    {
        if (_failure is { } failure)
        {
            return Task.FromException(failure);
        }

        if (state.Own.Phase != FormationPhase.Joining)
        {
            throw new InvalidOperationException($"The datacenter is in phase {state.Own.Phase}, but should be joining.");
        }

        _joinCompleted ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var completed = _joinCompleted.Task;
        Run();
        return completed;
    }

    private async Task RunAsync()
    {
        try
        {
            while (_isRunRequested)
            {
                _isRunRequested = false;

                // Read the flag only after the step, because a request may arrive while the step waits.
                var hasStepped = await StepAsync();
                _isRunRequested |= hasStepped;
            }

            _isDiskFull = false;
        }
        catch (Exception exception) when (state.Own.HoldsStore && StorageErrors.IsDiskFull(exception))
        {
            // The stored state is unchanged, because a file is replaced only once the new one is complete. The links stay up, and their ticks retry the step.
            if (!_isDiskFull)
            {
                _isDiskFull = true;
                logger.LogDiskFull(state.Own.Name, exception.Message);
            }
        }
        catch (OperationCanceledException stopped)
        {
            // The datacenter was stopped while a step waited for its database. No further step runs.
            _failure = stopped;
            _joinCompleted?.TrySetCanceled(stopped.CancellationToken);
            return;
        }
        catch (Exception exception)
        {
            Fail(exception);
            return;
        }

        _isRunning = false;
    }

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    private ValueTask<bool> StepAsync() =>
        plaintext.FindRefusal() is { } refusal ? throw new StoreException(ErrorCode.IdentityMismatch, refusal)
        : _joinCompleted is { } completed ? BecomeMemberAsync(completed)
        : state.Own.HoldsStore ? MaintainAsync()
        : bootstrapper.StepAsync();

    private async ValueTask<bool> BecomeMemberAsync(TaskCompletionSource completed)
    {
        await state.SaveAsync(state.Record with { Phase = FormationPhase.Member });
        _joinCompleted = null;
        state.PublishIdentity();
        completed.SetResult();
        return true;
    }

    // Check for lost data before the steps that can wait for free disk space.
    private async ValueTask<bool> MaintainAsync() =>
        await RecordIncarnationsAsync() || await restores.StepAsync() || await upgrader.StepAsync() || await register.StepAsync();

    private async ValueTask<bool> RecordIncarnationsAsync()
    {
        if (state.Incarnations.Learn(peers.Identities.Values) is not { } incarnations)
        {
            return false;
        }

        if (!incarnations.Known.AsSpan().SequenceEqual(state.Record.Known.AsSpan()))
        {
            await state.SaveAsync(state.Record with { Known = incarnations.Known });
        }

        state.PublishMembers(incarnations);
        return true;
    }

    // The stored state is unknown or must not be used any more, so only a restart can continue. No link is up from here on.
    private void Fail(Exception exception)
    {
        if (exception is StoreException { IsTransient: true, Code: ErrorCode.Unavailable })
        {
            // Only a shared database passes an outage on. SharedUplink opens a new formation when the database is back.
            logger.LogInterrupted(state.Own.Name, exception.Message);
        }
        else if (exception is not StoreException { Code: ErrorCode.DataOutdated or ErrorCode.IdentityMismatch })
        {
            logger.LogFailed(exception, state.Own.Name);
        }

        _failure = exception;
        state.PublishFailure(exception);
        _joinCompleted?.TrySetException(exception);
        Failed?.Invoke(exception);
    }
}
