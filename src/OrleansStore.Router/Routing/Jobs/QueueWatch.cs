using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The claims that wait for the jobs of one queue in this process, and the watch that they share. Safe for concurrent use.</summary>
/// <remarks>Only the first claim in the line is woken by changes and timers. It leaves the line and wakes the next as soon as it has chosen jobs.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and may be cancelled after the watch has ended.")]
internal sealed class QueueWatch
{
    // The smallest backlog fits into the memory that is counted for each watch.
    private const int MinCapacity = 8;
    private const int MaxCapacity = 2 * ScanRequest.MaxLimit;

    // The memory of a job in the backlog, apart from the prefix of its key.
    private const int CandidateBytes = 320;

    // It bridges the time in which all workers are busy.
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    private readonly KeyspaceQueues _queues;
    private readonly QueueKeys _keys;
    private readonly JobBacklog _backlog;
    private readonly JobDispatcher _dispatcher;
    private readonly CancellationTokenSource _idle = new();

    // It is also the lock of the next three fields.
    private readonly LinkedList<Signal> _line = [];
    private int _claims;
    private MonotonicTime _leftAt;
    private volatile bool _hasEnded;
    private volatile bool _isOpen;
    private volatile ExceptionDispatchInfo? _failure;

    public QueueWatch(KeyspaceQueues queues, QueueKeys keys)
    {
        _queues = queues;
        _keys = keys;
        _leftAt = queues.Environment.Now;
        _backlog = new JobBacklog(
            keys, () => (int)Math.Clamp(queues.Environment.Backlogs.BytesOfEach / (CandidateBytes + keys.Waiting.Length), MinCapacity, MaxCapacity));
        _dispatcher = new JobDispatcher(keys, _backlog, isShared: true);
    }

    /// <summary>Follows the queue until no claim has needed it for a while, or until the watch ends. The claims learn of a failure.</summary>
    public async Task RunAsync()
    {
        using var timer = _queues.Environment.Time.CreateTimer(_ => EndIfIdle(), state: null, IdleTime, IdleTime);
        var share = _queues.Environment.Backlogs.Join(_backlog.Shrink);
        try
        {
            var request = WatchRequest.ForRange(NamespaceId.Default, _keys.All) with { IncludeValues = false };
            await foreach (var received in _queues.Service.WatchAsync(request, KeyspaceQueues.Background, _idle.Token))
            {
                var matters = received.Kind == WatchEventKind.Open;
                _isOpen |= matters;
                foreach (var change in received.Changes?.Changes ?? [])
                {
                    matters |= _dispatcher.Apply(change);
                }

                if (matters)
                {
                    WakeFirst();
                }
            }
        }
        catch (OperationCanceledException) when (_idle.IsCancellationRequested)
        {
            // No claim is left.
        }
        catch (Exception failure)
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
        }
        finally
        {
            _hasEnded = true;
            _queues.Environment.Backlogs.Leave(share);
            WakeFirst();
        }
    }

    /// <summary>Claims jobs, and waits for them if necessary. The wait ends early if the watch does.</summary>
    /// <param name="claim">The claim.</param>
    /// <param name="createSteps">Starts the timeout of one look at the queue.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<ClaimAnswer?> ClaimAsync(JobClaim claim, Func<QueueSteps> createSteps, CancellationToken cancellationToken)
    {
        var environment = _queues.Environment;
        var end = environment.Now + claim.Body.Wait!.Value;
        var place = new LinkedListNode<Signal>(new Signal(environment.Time));
        var hasRecalled = false;
        CountClaim(1);
        try
        {
            while (true)
            {
                // A claim that takes jobs goes before those that would only tell their workers of them.
                Enter(place, isFirst: claim.Limit > 0);
                var next = place.Value.Next;
                try
                {
                    var steps = createSteps();
                    var now = await steps.ReadClockAsync();
                    var readAt = environment.Now;
                    if (_hasEnded || (!_isOpen && environment.Now >= end))
                    {
                        return await PollAsync(claim, steps, now, end, cancellationToken);
                    }

                    var answer = _isOpen ? await _dispatcher.TryClaimAsync(steps, claim, now, () => Leave(place)) : null;
                    if (answer is not null || (environment.Now >= end && _isOpen))
                    {
                        return answer;
                    }

                    // A repetition must not wait while the jobs of its first attempt use up their time. Each claim recalls those at its end too.
                    if (!hasRecalled && end - environment.Now > PollPause && await claim.RecallAsync(steps) is { } earlier)
                    {
                        return earlier;
                    }

                    hasRecalled = true;
                    if (place.List is not null)
                    {
                        await PauseAsync(place, next, steps.TestTime is null ? now + (environment.Now - readAt) : null, end, cancellationToken);
                    }
                }
                catch (StoreException refusal) when (refusal.Code == ErrorCode.Throttled && environment.Now + PollPause < end && !_hasEnded)
                {
                    // Many queues have got jobs at once. This claim has time to wait for its turn.
                    await Task.Delay(PollPause, environment.Time, cancellationToken);
                }
            }
        }
        finally
        {
            CountClaim(-1);
            Leave(place);
        }
    }

    /// <summary>Waits for a change or the end of the claim, and the first claim also for the next due time. A test's clock needs no timer.</summary>
    private ValueTask PauseAsync(LinkedListNode<Signal> place, Task next, WallTime? wall, MonotonicTime end, CancellationToken cancellationToken)
    {
        // This claim may have found an earlier due time, so the first one must reset its timer.
        var isFirst = !WakeFirst(unless: place);
        var left = end - _queues.Environment.Now;
        var pause = _isOpen && isFirst && wall is { } now ? _dispatcher.FindNextTime(now) - now : left;
        return place.Value.WaitAsync(next, pause < left ? pause : left, cancellationToken);
    }

    /// <summary>Looks at the queue without the watch. The pause keeps a worker from asking in a tight loop while no watch can be opened.</summary>
    private async Task<ClaimAnswer?> PollAsync(JobClaim claim, QueueSteps steps, WallTime now, MonotonicTime end, CancellationToken cancellationToken)
    {
        _failure?.Throw();
        var answer = await JobDispatcher.For(_keys, claim.Body).TryClaimAsync(steps, claim, now);
        if (answer is null && end - _queues.Environment.Now is { Ticks: > 0 } left)
        {
            await Task.Delay(left < PollPause ? left : PollPause, _queues.Environment.Time, cancellationToken);
        }

        return answer;
    }

    private void CountClaim(int change)
    {
        lock (_line)
        {
            _claims += change;
            _leftAt = _queues.Environment.Now;
        }
    }

    private void Enter(LinkedListNode<Signal> place, bool isFirst)
    {
        lock (_line)
        {
            if (place.List is null && isFirst)
            {
                _line.AddFirst(place);
            }
            else if (place.List is null)
            {
                _line.AddLast(place);
            }
        }
    }

    private void Leave(LinkedListNode<Signal> place)
    {
        lock (_line)
        {
            place.List?.Remove(place);
        }

        WakeFirst();
    }

    /// <summary>Returns false if the given place is the first.</summary>
    private bool WakeFirst(LinkedListNode<Signal>? unless = null)
    {
        lock (_line)
        {
            var other = _line.First == unless ? null : _line.First;
            other?.Value.Set();
            return other is not null;
        }
    }

    private void EndIfIdle()
    {
        lock (_line)
        {
            if (_claims > 0 || _queues.Environment.Now - _leftAt < IdleTime)
            {
                return;
            }

            _hasEnded = true;
        }

        _idle.Cancel();
    }
}
