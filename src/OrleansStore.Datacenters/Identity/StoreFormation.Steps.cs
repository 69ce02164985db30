using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Diagnostics;
using OrleansStore.Storage;
using OrleansStore.Storage.Files;

namespace OrleansStore.Datacenters.Identity;

public sealed partial class StoreFormation
{
    private static readonly TimeSpan AttemptInterval = TimeSpan.FromSeconds(1);

    // Whether the last step failed because of a full disk or another transient problem, and when the next attempt is due.
    private bool _isDiskFull;
    private bool _triesAgain;
    private MonotonicTime _nextAttempt;

    private bool _isWaitLogged;

    // Whether the store was formed or joined since this object was created.
    private bool _isNew;

    /// <inheritdoc/>
    public void OnTick(MonotonicTime now)
    {
        _now = now;
        var isDue = now >= _nextAttempt && (_isDiskFull || _triesAgain || _record.Register is not null);
        if (isDue)
        {
            _triesAgain = false;
            _nextAttempt = now + AttemptInterval;
        }

        if (isDue || _change is not null || _register is { IsProposing: true })
        {
            Step();
        }
    }

    /// <summary>Makes a joining folder a member. Called once its replicas have caught up and have been added to all their Raft groups.</summary>
    /// <remarks>Called on the links' scheduler. Durable on completion.</remarks>
    /// <exception cref="InvalidOperationException">The folder is not joining.</exception>
    /// <exception cref="IOException">The operating system failed, now or at an earlier step.</exception>
    public Task CompleteJoinAsync()
    {
        if (_failure is { } failure)
        {
            return Task.FromException(failure);
        }

        if (_own.Phase != FormationPhase.Joining)
        {
            throw new InvalidOperationException($"The datacenter is in phase {_own.Phase}, but should be joining.");
        }

        _joinCompleted ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var completed = _joinCompleted.Task;
        Step();
        return completed;
    }

    // Steps run one at a time. Each is decided from the durable state, never concurrently with a write.
    private void Step()
    {
        _mustStepAgain = true;
        if (!_isStepping)
        {
            _isStepping = true;
            _ = RunStepsAsync();
        }
    }

    private async Task RunStepsAsync()
    {
        try
        {
            while (_mustStepAgain)
            {
                _mustStepAgain = false;
                _mustStepAgain |= await StepAsync();
            }

            _isDiskFull = false;
        }
        catch (Exception exception) when (_own.HoldsStore && exception is DiskFullException or StoreException { Code: ErrorCode.DiskFull })
        {
            // The stored state is unchanged, because a file is replaced only once the new one is complete. The links stay up, and their ticks retry the step.
            if (!_isDiskFull)
            {
                _isDiskFull = true;
                LogDiskFull(_logger, _own.Name, exception.Message);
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
            // The stored state is unknown or must not be used any more, so only a restart can continue. No further step runs, and no link is up from here on.
            if (exception is StoreException { IsTransient: true, Code: ErrorCode.Unavailable })
            {
                // Only a shared database passes an outage on. SharedUplink opens a new formation when the database is back.
                LogInterrupted(_logger, _own.Name, exception.Message);
            }
            else if (exception is not StoreException { Code: ErrorCode.DataOutdated })
            {
                LogFailed(_logger, exception, _own.Name);
            }

            _failure = exception;
            OwnChanged?.Invoke(this, EventArgs.Empty);
            _waitsFor = $"a restart: {exception.Message}";
            _formed.TrySetException(exception);
            _joinCompleted?.TrySetException(exception);
            Failed?.Invoke(exception);
            return;
        }

        _isStepping = false;
    }

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    private async ValueTask<bool> StepAsync()
    {
        if (_joinCompleted is { } completed)
        {
            await SaveAsync(_record with { Phase = FormationPhase.Member });
            _joinCompleted = null;
            Publish();
            completed.SetResult();
            return true;
        }

        if (_own.HoldsStore)
        {
            // Check for lost data before the steps that can wait for free disk space.
            return await LearnAsync() || await CompareAsync() || await RaiseAsync() || await AgreeAsync();
        }

        var decision = FormationDecider.Decide(_own, _peers, _peerIdentities);
        if (!IsFirstTopology && decision.Kind is FormationStep.Propose or FormationStep.Promise)
        {
            // A changed topology belongs to an existing store, so an empty folder with that topology must join instead of founding a store.
            decision = FormationDecision.Wait("no datacenter that holds the store has been reached yet");
        }

        if (decision.Kind == FormationStep.Join && JoinedTopology.IsAwaited(Topology, _peerIdentities.Values, _unheard.Count))
        {
            decision = FormationDecision.Wait("no datacenter that holds the store has sent its current topology yet");
        }
        else if (decision.Kind == FormationStep.Join
            && JoinedTopology.Find(Topology, _own.Datacenter, _unheard.Values.Select(static heard => heard.State)) is { } guarded)
        {
            await SaveAsync(_record with { Topology = guarded });
            PublishTopology();
            return true;
        }

        if (decision.Kind == FormationStep.Wait)
        {
            if (_waitsFor != decision.Reason)
            {
                // Only the first reason, which names the missing peers, is logged at Information level. Later reasons are intermediate steps.
                LogWaits(_logger, _isWaitLogged ? LogLevel.Debug : LogLevel.Information, _own.Name, decision.Reason);
                (_waitsFor, _isWaitLogged) = (decision.Reason, true);
            }

            return false;
        }

        var storeId = decision.Kind == FormationStep.Propose ? DrawStoreId() : decision.StoreId;
        var phase = decision.Kind switch
        {
            FormationStep.Form => FormationPhase.Member,
            FormationStep.Join => FormationPhase.Joining,
            _ => FormationPhase.Promised,
        };
        var holds = phase is FormationPhase.Member or FormationPhase.Joining;
        await SaveAsync(_record with
        {
            Phase = phase,
            StoreId = storeId,
            Founders = decision.Founders,
            Known = holds ? KnownIncarnations.FirstKnown(decision.Founders, _own) : [],
            Upgrade = holds ? UpgradeOfNewData() : ScheduledUpgrade.None,

            // A store has an access mode only at this level, and an older release must not open the folder at any time.
            MinimumLevels = Topology.AccessMode == AccessMode.Off
                ? _record.MinimumLevels
                : _record.MinimumLevels.Raise(FeatureLevels.Restore, FeatureLevels.Restore, _program),
        });
        await SetUpAsync();
        _isNew = holds;
        LogStep(_logger, decision.Kind == FormationStep.Join ? LogLevel.Information : LogLevel.Debug, _own.Name, decision.Kind, storeId);
        Publish();
        return true;
    }

    /// <summary>Records new incarnations.</summary>
    private async ValueTask<bool> LearnAsync()
    {
        var incarnations = _incarnations.Learn(_peerIdentities.Values);
        if (incarnations is null)
        {
            return false;
        }

        if (!incarnations.Known.AsSpan().SequenceEqual(_record.Known.AsSpan()))
        {
            await SaveAsync(_record with { Known = incarnations.Known });
        }

        _incarnations = incarnations;
        MembersChanged?.Invoke(this, EventArgs.Empty);
        return true;
    }

    private async ValueTask SaveAsync(FormationRecord record)
    {
        await _home.WriteAsync(record);
        _record = record;
    }

    /// <summary>Sets up the folder for its store, if it holds one. This also completes a set-up that a crash interrupted.</summary>
    private async ValueTask SetUpAsync()
    {
        var identity = _record.ToIdentity();
        if (!identity.HoldsStore)
        {
            return;
        }

        if (!_record.IsSetUp)
        {
            if (_home.Identity is null)
            {
                await _home.InitializeAsync(new StoreIdentity(identity.StoreId, identity.Incarnation, identity.Name));
            }

            await SaveAsync(_record with { IsSetUp = true });
        }

        // This start must be durable before any peer learns of it.
        await BeginHistoryAsync();
    }

    private void Publish()
    {
        var own = Identify(_record);
        Invariant.Check(own.Incarnation == _own.Incarnation, $"the incarnation moved from {_own.Incarnation} to {own.Incarnation}");
        _own = own;
        _incarnations = KnownIncarnations.Of(_record);
        OwnChanged?.Invoke(this, EventArgs.Empty);
        if (own.HoldsStore)
        {
            MembersChanged?.Invoke(this, EventArgs.Empty);
            CompleteIfFormed();
        }
    }

    private void CompleteIfFormed()
    {
        if (_own.HoldsStore && !IsSilent)
        {
            _waitsFor = string.Empty;
            _formed.TrySetResult(_own);
        }
    }
}
