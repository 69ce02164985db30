using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The claims that wait for the jobs of one queue in this process, and the watch that they share. Safe for concurrent use.</summary>
/// <remarks>Only the first claim in the line is woken by changes and timers, and it wakes the next when it leaves.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and may be cancelled after the watch has ended.")]
internal sealed class QueueWatch(KeyspaceQueues queues, QueueKeys keys)
{
    private const int Capacity = 2 * ScanRequest.MaxLimit;

    // It bridges the time in which all workers are busy.
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    private readonly JobDispatcher _dispatcher = new(keys, Capacity, isShared: true);
    private readonly CancellationTokenSource _idle = new();

    // It is also the lock of the next two fields.
    private readonly LinkedList<Signal> _line = [];
    private MonotonicTime _leftAt = queues.Environment.Now;
    private volatile bool _hasEnded;
    private volatile bool _isOpen;
    private volatile ExceptionDispatchInfo? _failure;

    /// <summary>Follows the queue until no claim has needed it for a while, or until the watch ends. The claims learn of a failure.</summary>
    public async Task RunAsync()
    {
        using var timer = queues.Environment.Time.CreateTimer(_ => EndIfIdle(), state: null, IdleTime, IdleTime);
        try
        {
            var request = WatchRequest.ForRange(NamespaceId.Default, keys.All) with { IncludeValues = false };
            await foreach (var received in queues.Service.WatchAsync(request, KeyspaceQueues.Background, _idle.Token))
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
            WakeFirst();
        }
    }

    /// <summary>Claims jobs, and waits for them if necessary. The wait ends early if the watch does.</summary>
    /// <param name="claim">The claim.</param>
    /// <param name="createSteps">Starts the timeout of one look at the queue.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<ClaimAnswer?> ClaimAsync(ClaimBody claim, Func<QueueSteps> createSteps, CancellationToken cancellationToken)
    {
        var environment = queues.Environment;
        var (signal, end) = (new Signal(environment.Time), environment.Now + claim.Wait!.Value);
        LinkedListNode<Signal> place;
        lock (_line)
        {
            // A claim that takes jobs goes before those that would only tell their workers of them.
            place = claim.Limit == 0 ? _line.AddLast(signal) : _line.AddFirst(signal);
        }

        try
        {
            while (true)
            {
                var (next, now) = (signal.Next, claim.Now ?? environment.Wall);
                if (_hasEnded || (!_isOpen && environment.Now >= end))
                {
                    _failure?.Throw();
                    return await PollAsync(claim, createSteps(), now, end, cancellationToken);
                }

                var answer = _isOpen ? await _dispatcher.TryClaimAsync(createSteps(), claim, now) : null;
                var left = end - environment.Now;
                if (answer is not null || (left <= TimeSpan.Zero && _isOpen))
                {
                    return answer;
                }

                // This claim may have found an earlier due time, so the first one must reset its timer. A claim with its own clock needs no timer.
                var isFirst = !WakeFirst(unless: place);
                var pause = _isOpen && claim.Now is null && isFirst ? _dispatcher.FindNextTime(now) - environment.Wall : left;
                await signal.WaitAsync(next, pause < left ? pause : left, cancellationToken);
            }
        }
        finally
        {
            lock (_line)
            {
                _line.Remove(place);
                _leftAt = environment.Now;
            }

            WakeFirst();
        }
    }

    /// <summary>Looks at the queue without the watch. The pause keeps a worker from asking in a tight loop while no watch can be opened.</summary>
    private async Task<ClaimAnswer?> PollAsync(ClaimBody claim, QueueSteps steps, WallTime now, MonotonicTime end, CancellationToken cancellationToken)
    {
        var answer = await JobDispatcher.For(keys, claim).TryClaimAsync(steps, claim, now);
        if (answer is null && end - queues.Environment.Now is { Ticks: > 0 } left)
        {
            await Task.Delay(left < PollPause ? left : PollPause, queues.Environment.Time, cancellationToken);
        }

        return answer;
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
            if (_line.Count > 0 || queues.Environment.Now - _leftAt < IdleTime)
            {
                return;
            }

            _hasEnded = true;
        }

        _idle.Cancel();
    }
}
