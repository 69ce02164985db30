using System.Security.Claims;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Admission;

/// <summary>Admits the requests of a silo. It queues the excess of a heavy flow, which would delay other flows in the log and the links.</summary>
/// <remarks>
/// infra/docs/design/requests.md gives the reasons. It does no IO. Safe for concurrent use.
/// <para>Request slots and memory are taken in order of arrival, and each has a further quarter for the flows that did not exhaust it. Dividing the limit
/// itself would cost every request some bookkeeping, and would give a single caller less. While merges are behind, each keyspace can still make about a hundred
/// small writes a second.</para>
/// </remarks>
internal sealed class FairGate(int maxRequests, int maxScans, TimeProvider time, Func<TimeSpan> readDistance)
{
    private const int MaxQuickRefusals = 500;
    private const int MinBacklog = 8;
    private const int ReadBytesPerCost = 16 << 10;
    private const int YieldingBytesPerSecond = 16 << 20;
    private static readonly TimeSpan ReviewInterval = TimeSpan.FromMilliseconds(15);
    private static readonly TimeSpan FlowLifetime = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<FlowId, Flow> _flows = [];
    private readonly Overflow _overflow = new(maxRequests);
    private readonly Congestion _congestion = new(readDistance);
    private readonly RateLimiter _background = RateLimiter.ForPacing(YieldingBytesPerSecond);

    // Invariant: it has every lane with waiters, and the timer runs while it is not empty.
    private readonly List<Lane> _queued = [];
    private ITimer? _timer;
    private MonotonicTime _sweptAt;
    private int _slots;

    public int Running { get; private set; }

    public int RunningScans { get; private set; }

    public long Refused { get; private set; }

    private MonotonicTime Now => new(time.GetElapsedTime(0).Ticks);

    /// <summary>Waits for the turn of a request, for at most half of its timeout. The other half is left for running it.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public ValueTask<Ticket> EnterAsync(FlowId id, ClaimsPrincipal user, WorkKind kind, int cost, TimeSpan timeout, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            var now = Now;
            var (lane, isFull) = (FlowOf(id, user, now).LaneOf(kind, now), !kind.IsNeverRefused && _slots >= maxRequests);
            var ticket = new Ticket(lane, cost + (lane.MeanReadBytes / ReadBytesPerCost), isFull ? _overflow.TryTake(id, kind.IsCoordination, 1) : null);
            if (isFull && ticket.Overflow is null)
            {
                return new(Refuse(lane.Flow, $"All {maxRequests} request slots of this silo are in use. Nothing was changed. Retry after a delay.", now));
            }

            _slots += SlotsOf(ticket);
            return lane.Waiters.Count == 0 && MayStart(lane, now) ? new(Start(ticket, now)) : new(Enqueue(new(ticket, now + (timeout / 2), cancellationToken)));
        }
    }

    /// <summary>Returns the ticket of a request that has ended, and starts the next ones.</summary>
    public void Exit(in Ticket ticket, bool wasServed, int readBytes = 0)
    {
        if (ticket.Lane is not { } lane)
        {
            return;
        }

        lock (_gate)
        {
            var now = Now;
            if (wasServed)
            {
                _congestion.Observe(lane, now - ticket.Started, Math.Max(Running, _slots), now);
            }

            lane.Window.End(ticket.Cost, ticket.Started, now, _congestion.TargetOf(lane.Kind, now), _congestion.IsRecent(now), readDistance());
            lane.MeanReadBytes += (readBytes - lane.MeanReadBytes) / 8;
            lane.Flow.Count(isRefused: false, now);
            CountRunning(lane, -1);
            ReleaseSlot(ticket);
            StartWaiters(lane, now);
        }
    }

    /// <summary>Paces the bytes of background work, but only for a while after a light caller was delayed.</summary>
    public Task YieldAsync(long bytes, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _congestion.IsRecent(Now) ? Task.Delay(_background.Reserve(bytes, Now), time, cancellationToken) : Task.CompletedTask;
        }
    }

    /// <summary>Returns the refusal for a large write that would wait too long, so that a front need not read its body; otherwise null.</summary>
    public string? FindBacklog(FlowId id, TimeSpan timeout)
    {
        lock (_gate)
        {
            return _flows.GetValueOrDefault(id)?.LaneOf(WorkKind.LargeWrite, Now) is { Waiters.Count: >= MinBacklog } lane
                && lane.Window.EstimateWait(lane.WaitingCost, Now) > timeout / 2 ? lane.Flow.DescribeBacklog(lane.Kind) : null;
        }
    }

    /// <summary>Counts a request that another limit has refused.</summary>
    public void CountRefusal(FlowId id, ClaimsPrincipal user)
    {
        lock (_gate)
        {
            Refuse(FlowOf(id, user, Now), string.Empty, Now);
        }
    }

    /// <summary>Whether a flow sends so much that quick refusals would only make it send more.</summary>
    public bool IsFlooding(FlowId id)
    {
        lock (_gate)
        {
            return _flows.GetValueOrDefault(id) is { HasWaiters: true } or { RecentRefusals: > MaxQuickRefusals };
        }
    }

    /// <summary>Lists the flows with recent requests, the heaviest first.</summary>
    public List<FlowStatus> List()
    {
        lock (_gate)
        {
            var now = Now;

            // The store's own principals are separate flows with one name.
            return [.. _flows.Values.Where(flow => !IsForgotten(flow, now)).Select(flow => flow.Describe(now))
                .GroupBy(static flow => (flow.Keyspace, flow.User), static (name, parts) => new FlowStatus(
                    name.Keyspace, name.User, parts.Sum(static each => each.Running), parts.Sum(static each => each.Waiting),
                    parts.Sum(static each => each.EndedPerSecond), parts.Sum(static each => each.RefusedPerSecond)))
                .OrderByDescending(static flow => (flow.Running + flow.Waiting, flow.EndedPerSecond + flow.RefusedPerSecond))];
        }
    }

    private static int SlotsOf(in Ticket ticket) => ticket.Overflow is null && !ticket.Lane!.Kind.IsNeverRefused ? 1 : 0;

    private static bool IsForgotten(Flow flow, MonotonicTime now) => flow.IsIdle && now - flow.LastUsed > FlowLifetime;

    private Flow FlowOf(FlowId id, ClaimsPrincipal user, MonotonicTime now)
    {
        if (now - _sweptAt > FlowLifetime)
        {
            Sweep(now);
        }

        return _flows.TryGetValue(id, out var flow)
            ? flow
            : _flows[id] = new Flow(id, id.User == 0 ? AccessUser.AnonymousName : user.Identity?.Name ?? "(store)");
    }

    private void Sweep(MonotonicTime now)
    {
        _sweptAt = now;
        _flows.Values.Where(flow => IsForgotten(flow, now)).ToList().ForEach(flow => _flows.Remove(flow.Id));
    }

    // A flow gets at most three quarters of the scan slots that the others leave, because a scan of a dead keyspace keeps its slot until it times out.
    private bool MayStart(Lane lane, MonotonicTime now) =>
        lane.Window.IsOpen(now) && (lane.Kind != WorkKind.Scan || lane.Running < 3 * (maxScans - RunningScans));

    private Ticket Start(in Ticket ticket, MonotonicTime now)
    {
        ticket.Lane!.Window.Start(ticket.Cost, now);
        CountRunning(ticket.Lane, 1);
        return ticket with { Started = now, MustYield = ticket.Lane.Waiters.Count > 0 || (_congestion.IsRecent(now) && ticket.Lane.Flow.IsBusy) };
    }

    private Ticket Refuse(Flow flow, string reason, MonotonicTime now)
    {
        flow.Count(isRefused: true, now);
        Refused++;
        return new() { Refusal = reason };
    }

    private void CountRunning(Lane lane, int change)
    {
        lane.Running += change;
        Running += change;
        RunningScans += lane.Kind == WorkKind.Scan ? change : 0;
    }

    private void ReleaseSlot(in Ticket ticket)
    {
        _slots -= SlotsOf(ticket);
        ticket.Overflow?.Dispose();
    }

    private Task<Ticket> Enqueue(Lane.Waiter waiter)
    {
        var lane = waiter.Ticket.Lane!;
        if (lane.Waiters.Count == 0 && !_queued.Contains(lane))
        {
            _queued.Add(lane);

            // The timer outlives this request, and must not keep its context alive.
            using var flow = ExecutionContext.SuppressFlow();
            _timer ??= time.CreateTimer(_ => Review(), null, ReviewInterval, ReviewInterval);
        }

        lane.Waiters.Enqueue(waiter);
        lane.WaitingCost += waiter.Ticket.Cost;
        return waiter.Task;
    }

    private void StartWaiters(Lane freed, MonotonicTime now)
    {
        while ((freed.Kind == WorkKind.Scan ? TakeScanTurn(now) : freed) is { Waiters.Count: > 0 } lane && MayStart(lane, now))
        {
            Answer(lane.Waiters.Dequeue(), mayStart: true, now);
        }
    }

    /// <summary>Returns the waiting lane that holds the fewest scan slots. Equal lanes take turns.</summary>
    private Lane? TakeScanTurn(MonotonicTime now)
    {
        var next = _queued.Where(lane => lane.Kind == WorkKind.Scan && lane.Waiters.Count > 0 && MayStart(lane, now)).MinBy(static lane => lane.Running);
        if (next is not null)
        {
            _queued.Remove(next);
            _queued.Add(next);
        }

        return next;
    }

    private void Answer(Lane.Waiter waiter, bool mayStart, MonotonicTime now)
    {
        var lane = waiter.Ticket.Lane!;
        lane.WaitingCost -= waiter.Ticket.Cost;
        if (waiter.CancellationToken.IsCancellationRequested)
        {
            ReleaseSlot(waiter.Ticket);
            waiter.SetCanceled(waiter.CancellationToken);
        }
        else if (mayStart)
        {
            waiter.SetResult(Start(waiter.Ticket, now));
        }
        else
        {
            ReleaseSlot(waiter.Ticket);
            waiter.SetResult(Refuse(lane.Flow, lane.Flow.DescribeBacklog(lane.Kind), now));
        }
    }

    /// <summary>Ends the waits that have expired or were cancelled. One timer for all is cheaper than a timer and a registration for each.</summary>
    private void Review()
    {
        lock (_gate)
        {
            var now = Now;
            foreach (var lane in _queued.ToArray())
            {
                for (var left = lane.Waiters.Count; left > 0; left--)
                {
                    if (lane.Waiters.Dequeue() is var waiter && (now >= waiter.Deadline || waiter.CancellationToken.IsCancellationRequested))
                    {
                        Answer(waiter, mayStart: lane.Kind.IsNeverRefused, now);
                    }
                    else
                    {
                        lane.Waiters.Enqueue(waiter);
                    }
                }

                StartWaiters(lane, now);
            }

            _queued.RemoveAll(static lane => lane.Waiters.Count == 0);
            if (_queued.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }
    }
}
