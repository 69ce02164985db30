using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using OrleansStore.Contract.Jobs;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>The running attempts of one worker. It claims jobs for the free slots. Only one task may call it.</summary>
/// <param name="queue">The queue.</param>
/// <param name="options">The terms of the claims.</param>
/// <param name="runAsync">Makes one attempt.</param>
internal sealed class Attempts(StoredQueue queue, WorkerOptions options, Func<ClaimedJob, Task> runAsync)
{
    private readonly Channel<bool> _ends = Channel.CreateBounded<bool>(1);
    private volatile int _running;
    private volatile ExceptionDispatchInfo? _failure;
    private bool _isAlone;

    /// <summary>The number of attempts so far.</summary>
    public int Started { get; private set; }

    /// <summary>Waits until a job can start.</summary>
    /// <remarks>This and <see cref="EndAsync"/> throw the first exception of an attempt.</remarks>
    public Task WaitForSlotAsync(CancellationToken cancellationToken) => WaitAsync(_isAlone ? 1 : options.Concurrency, endsOnFailure: true, cancellationToken);

    /// <summary>Waits for all attempts.</summary>
    public Task EndAsync() => WaitAsync(slots: 1, endsOnFailure: false, CancellationToken.None);

    /// <summary>Claims jobs for the free slots.</summary>
    public ValueTask<ClaimAnswer> ClaimAsync(ClaimBody claim, CancellationToken cancellationToken) => queue.CallAsync<ClaimAnswer>(
        QueueAction.Claim,
        claim with
        {
            Limit = claim.Limit ?? Math.Min(options.Concurrency - _running, QueueLimits.MaxClaimedJobs),
            Visibility = options.VisibilityTimeout,
            TimeLimit = options.TimeLimit,
            MaxAttempts = options.MaxAttempts,
            RetryDelay = options.RetryDelay,
            MaxRetryDelay = options.MaxRetryDelay,
            Busy = _running > 0,
        },
        cancellationToken);

    /// <summary>Starts the jobs of a claim. If the next one must run alone, waits briefly for the running ones, as another worker may take it.</summary>
    public async Task StartAsync(ClaimAnswer answer, CancellationToken cancellationToken)
    {
        (_isAlone, Started) = (answer.Alone, unchecked(Started + answer.Jobs.Count));
        Interlocked.Add(ref _running, answer.Jobs.Count);
        QueueTelemetry.CountClaims(queue.Keys.Name, answer.Jobs.Count);
        foreach (var job in answer.Jobs)
        {
            _ = RunAsync(job);
        }

        if (answer.Drain)
        {
            using var pause = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            pause.CancelAfter(StoredQueue.RetryDelay);
            await WaitAsync(slots: 1, endsOnFailure: true, pause.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WaitAsync(int slots, bool endsOnFailure, CancellationToken cancellationToken)
    {
        while (_running >= slots && !(endsOnFailure && _failure is not null))
        {
            await _ends.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        }

        _failure?.Throw();
        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task RunAsync(ClaimedJob job)
    {
        // A handler may block.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await runAsync(job).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            _failure ??= ExceptionDispatchInfo.Capture(failure);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
            _ends.Writer.TryWrite(true);
        }
    }
}
