using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Calls;

/// <summary>The calls of this process that wait for a reply, by correlation id. Safe for concurrent use.</summary>
internal sealed class PendingCalls(CorrelationIds ids, SiloClock clock, WorkGroup work, SiloStorage storage)
{
    /// <summary>A replica sends its refusal at the deadline. This allows time for the refusal to arrive.</summary>
    public static readonly TimeSpan ReplyGrace = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();

    // Invariant: only the thread that removes a call completes it. A late reply therefore cannot reach a call object that was reused.
    private readonly Dictionary<ulong, Call> _calls = [];

    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _calls.Count == 0;
            }
        }
    }

    /// <summary>Registers a call, sends it, and waits for its result.</summary>
    /// <param name="via">The datacenter from which the reply is expected.</param>
    /// <param name="request">The request.</param>
    /// <param name="state">The argument for <paramref name="trySend"/>.</param>
    /// <param name="trySend">Sends the request with the given correlation id. Returns false if it was not sent.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public ValueTask<CallResult> RunAsync<TState>(
        DatacenterId via, BucketRequest request, in TState state, Func<TState, ulong, bool> trySend, CancellationToken cancellationToken)
    {
        if (work.IsStopping || !storage.IsOpen)
        {
            return new(new CallResult(CallStatus.NotSent));
        }

        var call = Pool<Call>.Rent();
        (call.Owner, call.Id, call.Via, call.Deadline) = (this, ids.Next(), via, request.Deadline + ReplyGrace);
        lock (_gate)
        {
            _calls.Add(call.Id, call);
        }

        var isSent = false;
        try
        {
            isSent = trySend(state, call.Id);
        }
        finally
        {
            if (!isSent)
            {
                Take(via, call.Id);
            }
        }

        return isSent ? call.WaitAsync(cancellationToken) : new(new CallResult(CallStatus.NotSent));
    }

    public void Complete(DatacenterId from, ulong id, in CallResult result)
    {
        if (Take(from, id) is { } call)
        {
            call.SetResult(result);
        }
        else
        {
            result.Reply.Reservation?.Dispose();
        }
    }

    /// <summary>Ends the calls whose deadline has passed as lost.</summary>
    public void Tick() => Abandon(clock.Now, static (call, now) => now >= call.Deadline);

    /// <summary>Ends the calls to a datacenter as lost, because its link broke.</summary>
    public void AbandonCallsTo(DatacenterId datacenter) => Abandon(datacenter, static (call, lost) => call.Via == lost);

    public void AbandonAll() => Abandon(0, static (_, _) => true);

    private Call? Take(DatacenterId via, ulong id)
    {
        lock (_gate)
        {
            return _calls.TryGetValue(id, out var call) && call.Via == via && _calls.Remove(id) ? call : null;
        }
    }

    private void Abandon<TState>(TState state, Func<Call, TState, bool> isLost)
    {
        lock (_gate)
        {
            foreach (var (id, call) in _calls)
            {
                if (isLost(call, state) && _calls.Remove(id))
                {
                    call.SetResult(new CallResult(CallStatus.Lost));
                }
            }
        }
    }

    private sealed class Call() : PooledCompletion<CallResult>(continuesAsynchronously: true)
    {
        private CancellationTokenRegistration _cancellation;

        public PendingCalls? Owner { get; set; }

        public ulong Id { get; set; }

        public DatacenterId Via { get; set; }

        public MonotonicTime Deadline { get; set; }

        // The await resumes on the caller's scheduler. Without it, AsTask would continue on the thread pool, and break the order of a simulation.
        [AsyncMethodBuilder(typeof(PooledAsync<>))]
        public async ValueTask<CallResult> WaitAsync(CancellationToken cancellationToken)
        {
            _cancellation = cancellationToken.UnsafeRegister(static (call, token) => ((Call)call!).Cancel(token), this);
            var result = await Task;
            result.Reply.Reservation?.Dispose();
            return result;
        }

        protected override void Recycle()
        {
            // If the callback has started, it may still use this object, which is then not reused.
            if (_cancellation == default || _cancellation.Unregister())
            {
                (Owner, _cancellation) = (null, default);
                Pool<Call>.Return(this);
            }
        }

        private void Cancel(CancellationToken token) => Owner!.Take(Via, Id)?.SetException(new TaskCanceledException(null, null, token));
    }
}
