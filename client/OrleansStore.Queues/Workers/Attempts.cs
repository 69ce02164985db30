using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using OrleansStore.Contract.Jobs;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>The slots of one worker. It claims jobs for the free ones, and runs their attempts. Only one task may call it.</summary>
/// <param name="queue">The queue.</param>
/// <param name="options">The terms of the claims.</param>
/// <param name="runAsync">Makes one attempt.</param>
/// <param name="isTolerated">Whether the worker goes on after an exception of an attempt or of a claim that was not awaited.</param>
internal sealed class Attempts(StoredQueue queue, WorkerOptions options, Func<Claim, Task> runAsync, Func<Exception, bool> isTolerated)
{
    private const int MaxClaimsAhead = 3;

    private readonly Channel<bool> _ends = Channel.CreateBounded<bool>(1);
    private volatile int _takenSlots;
    private volatile int _claimsAhead;
    private volatile int _started;
    private volatile bool _expectsJobs;
    private volatile bool _isAlone;
    private volatile ExceptionDispatchInfo? _failure;

    /// <summary>The number of attempts so far.</summary>
    public int Started => _started;

    // A claim that is ahead keeps its slots until its jobs have theirs. So the count can be too high for a moment after a slot was found free.
    private int FreeSlots => Math.Clamp(options.Concurrency - _takenSlots, 1, QueueLimits.MaxClaimedJobs);

    /// <summary>Waits until a job can start.</summary>
    /// <remarks>This and <see cref="EndAsync"/> throw the first exception that was not tolerated.</remarks>
    public Task WaitForSlotAsync(CancellationToken cancellationToken) => WaitAsync(_isAlone ? 1 : options.Concurrency, endsOnFailure: true, cancellationToken);

    /// <summary>Waits for all attempts.</summary>
    public Task EndAsync() => WaitAsync(slots: 1, endsOnFailure: false, CancellationToken.None);

    /// <summary>Claims jobs for the free slots, and starts them.</summary>
    public async Task<ClaimAnswer> ClaimAsync(ClaimBody claim, CancellationToken cancellationToken)
    {
        claim = claim with
        {
            Limit = claim.Limit ?? FreeSlots,
            Visibility = options.VisibilityTimeout,
            TimeLimit = options.TimeLimit,
            MaxAttempts = options.MaxAttempts,
            RetryDelay = options.RetryDelay,
            MaxRetryDelay = options.MaxRetryDelay,
            Busy = _takenSlots > 0,
        };
        var (sentAt, hasJobs) = (queue.Clock.GetTimestamp(), false);
        try
        {
            var answer = await queue.CallAsync<ClaimAnswer>(
                QueueAction.Claim, claim, cancellationToken, interrupted: error => options.Logger.Interrupted(error, queue.Keys.Name)).ConfigureAwait(false);
            (_isAlone, hasJobs) = (answer.Alone, answer.Jobs.Count > 0);
            Interlocked.Add(ref _started, answer.Jobs.Count);
            QueueTelemetry.CountClaims(queue.Keys.Name, answer.Jobs.Count);
            foreach (var job in answer.Jobs)
            {
                var held = new Claim(queue, job, options, queue.Clock.GetElapsedTime(sentAt));
                _ = OccupyAsync(slots: 1, () => runAsync(held));
            }

            return answer;
        }
        finally
        {
            _expectsJobs = hasJobs;
        }
    }

    /// <summary>Starts a claim without awaiting it while the queue has jobs, so that a slot does not wait for the claim of another.</summary>
    /// <remarks>Such a claim says that the worker is busy, so it gets no job that must run alone.</remarks>
    public bool TryClaimAhead(ClaimBody claim, CancellationToken cancellationToken)
    {
        if (!_expectsJobs || _takenSlots == 0 || _claimsAhead >= MaxClaimsAhead)
        {
            return false;
        }

        var slots = FreeSlots;
        Interlocked.Increment(ref _claimsAhead);
        _ = OccupyAsync(slots, async () =>
        {
            try
            {
                await ClaimAsync(claim with { Limit = slots }, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Decrement(ref _claimsAhead);
            }
        });
        return true;
    }

    /// <summary>Waits for the running attempts, because the next job must run alone. The wait is brief, as another worker may take that job.</summary>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        using var pause = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        pause.CancelAfter(StoredQueue.RetryDelay);
        await WaitAsync(slots: 1, endsOnFailure: true, pause.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WaitAsync(int slots, bool endsOnFailure, CancellationToken cancellationToken)
    {
        while (_takenSlots >= slots && !(endsOnFailure && _failure is not null))
        {
            await _ends.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        }

        _failure?.Throw();
        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task OccupyAsync(int slots, Func<Task> workAsync)
    {
        Interlocked.Add(ref _takenSlots, slots);

        // A handler may block.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await workAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            if (!isTolerated(failure))
            {
                _failure ??= ExceptionDispatchInfo.Capture(failure);
            }
        }
        finally
        {
            Interlocked.Add(ref _takenSlots, -slots);
            _ends.Writer.TryWrite(true);
        }
    }
}
