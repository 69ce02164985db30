using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Calls;

/// <summary>The calls of this process that wait for a reply, by correlation id. Safe for concurrent use.</summary>
internal sealed class PendingCalls(CorrelationIds ids, SiloClock clock, WorkGroup work, SiloStorage storage)
{
    /// <summary>A replica sends its refusal at the deadline. This allows time for the refusal to arrive.</summary>
    public static readonly TimeSpan ReplyGrace = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<ulong, Call> _calls = new();

    public bool IsEmpty => _calls.IsEmpty;

    /// <summary>Registers a call, sends it, and waits for its result.</summary>
    /// <param name="via">The datacenter from which the reply is expected.</param>
    /// <param name="request">The request.</param>
    /// <param name="trySend">Sends the request with the given correlation id. Returns false if it was not sent.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<CallResult> RunAsync(DatacenterId via, BucketRequest request, Func<ulong, bool> trySend, CancellationToken cancellationToken)
    {
        if (work.IsStopping || !storage.IsOpen)
        {
            return new CallResult(CallStatus.NotSent);
        }

        var id = ids.Next();
        var call = new Call(via, request.Deadline + ReplyGrace);
        _calls[id] = call;

        // Task.WaitAsync would continue on the thread pool, which breaks the deterministic order of a simulation.
        await using var registration = cancellationToken.UnsafeRegister(
            static (completion, token) => ((TaskCompletionSource<CallResult>)completion!).TrySetCanceled(token), call.Completion);
        try
        {
            return trySend(id) ? await call.Completion.Task : new CallResult(CallStatus.NotSent);
        }
        finally
        {
            _calls.TryRemove(id, out _);
        }
    }

    public void Complete(DatacenterId from, ulong id, in CallResult result)
    {
        if (_calls.TryGetValue(id, out var call) && call.Via == from)
        {
            call.Completion.TrySetResult(result);
        }
    }

    /// <summary>Ends the calls whose deadline has passed as lost.</summary>
    public void Tick()
    {
        foreach (var call in _calls.Values)
        {
            if (clock.Now >= call.Deadline)
            {
                call.Abandon();
            }
        }
    }

    /// <summary>Ends the calls to a datacenter as lost, because its link broke.</summary>
    public void AbandonCallsTo(DatacenterId datacenter)
    {
        foreach (var call in _calls.Values.Where(call => call.Via == datacenter))
        {
            call.Abandon();
        }
    }

    public void AbandonAll()
    {
        foreach (var call in _calls.Values)
        {
            call.Abandon();
        }
    }

    private sealed class Call(DatacenterId via, MonotonicTime deadline)
    {
        public DatacenterId Via => via;

        public MonotonicTime Deadline => deadline;

        public TaskCompletionSource<CallResult> Completion { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Abandon() => Completion.TrySetResult(new CallResult(CallStatus.Lost));
    }
}
