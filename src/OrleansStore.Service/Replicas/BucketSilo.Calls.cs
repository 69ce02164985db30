using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Replicas;

/// <content>Calls to replicas: of this process through their mailboxes, of others through the links.</content>
public sealed partial class BucketSilo
{
    // A replica sends its refusal at the deadline. This allows time for the refusal to arrive.
    private static readonly TimeSpan AnswerGrace = TimeSpan.FromMilliseconds(250);

    // The first feature level that supports uncommitted reads.
    private const uint UncommittedReadsLevel = 2;

    // The first feature level that supports cross-bucket transactions, locks, leases, lock-protected writes, transactions with two branches, reads or
    // increments, and callers' positions.
    private const uint CoordinationLevel = 3;

    // The first feature level that supports history reads.
    private const uint HistoryLevel = 3;

    // Calls that wait for an answer, by correlation id.
    private readonly ConcurrentDictionary<ulong, PendingCall> _calls = new();
    private readonly uint _callTag;
    private uint _lastCall;

    /// <inheritdoc/>
    public ValueTask<CallResult> CallAsync(
        DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (NeedsCoordination(request) && datacenter != Local && IsReachable(datacenter) && _environment.Links.FeatureLevelOf(datacenter) < CoordinationLevel)
        {
            // No member of the bucket supports these requests until all members do.
            var refusal = new WriteResult(WriteStatus.NotUpgraded, Revision.None);
            return new(new CallResult(CallStatus.Answered, request switch
            {
                PartRequest => new BucketReply(0) { Vote = new Vote(VoteStatus.None, refusal) },
                QueryRequest => new BucketReply(0) { Query = refusal },
                _ => new BucketReply(0, Write: refusal),
            }));
        }

        if (request.After != LogIndex.None && !CanRead(datacenter, request))
        {
            // Redirect to the leader, which can serve the read without the caller's position.
            return new(new CallResult(CallStatus.Answered, Refusals.NotLeader(request)));
        }

        return datacenter == Local && Gate.IsHere(bucket)
            ? AwaitAsync(datacenter, request, id => TryPost(bucket, id, request), cancellationToken)
            : AwaitAsync(datacenter, request, id => TrySend(datacenter, DatacenterId.None, bucket, id, request, context), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<CallResult> RelayAsync(
        DatacenterId relay, DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentOutOfRangeException.ThrowIfEqual(relay, Local);
        return AwaitAsync(relay, request, id => TrySend(relay, datacenter, bucket, id, request, context), cancellationToken);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<CallResult> AwaitAsync(DatacenterId via, BucketRequest request, Func<ulong, bool> trySend, CancellationToken cancellationToken)
    {
        if (_isStopping || _storage is null)
        {
            return new CallResult(CallStatus.NotSent);
        }

        var id = CallId.Create(_callTag, Interlocked.Increment(ref _lastCall));
        var call = new PendingCall(via, request.Deadline + AnswerGrace);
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

    private bool TrySend(DatacenterId to, DatacenterId destination, BucketId bucket, ulong id, BucketRequest request, RequestContext context) =>
        IsReachable(to) && CanRead(to, request) && Messenger.TrySendRequest(to, id, bucket, request, context, destination, Now);

    private static bool NeedsCoordination(BucketRequest request) =>
        request is WriteRequest { Transaction.NeedsCoordination: true } or PartRequest or QueryRequest;

    // Older releases treat a payload with an unknown kind or consistency as corrupt.
    private bool CanRead(DatacenterId to, BucketRequest request) => to == Local || _environment.Links.FeatureLevelOf(to) >= request switch
    {
        WriteRequest or PartRequest or QueryRequest when NeedsCoordination(request) => CoordinationLevel,
        { After.Value: > 0 } => CoordinationLevel,
        HistoryRequest or PageRequest { Scan.Moment.IsNow: false } => HistoryLevel,
        ReadRequest { Consistency: ReadConsistency.Uncommitted } or PageRequest { Scan.Consistency: ReadConsistency.Uncommitted } => UncommittedReadsLevel,
        _ => 0,
    };

    private bool TryPost(BucketId bucket, ulong id, BucketRequest request)
    {
        if (_left.ContainsKey(bucket) || HostOf(bucket) is not { State: not HostState.Failed } host)
        {
            return false;
        }

        if (!host.TryPost(new HostInput.Request(request, Now, reply => Answer(id, reply))))
        {
            Answer(id, Refusals.Throttled(request));
        }

        return true;
    }

    private void Answer(ulong id, BucketReply reply)
    {
        if (_calls.TryGetValue(id, out var call))
        {
            // A reply without an answer comes from a replica that failed while the request was under way.
            call.Completion.TrySetResult(reply.IsAnswer ? new CallResult(CallStatus.Answered, reply) : new CallResult(CallStatus.Lost));
        }
    }

    private void ExpireCalls()
    {
        foreach (var call in _calls.Values)
        {
            if (Now >= call.Deadline)
            {
                call.Completion.TrySetResult(new CallResult(CallStatus.Lost));
            }
        }
    }

    private void LoseCallsTo(DatacenterId datacenter)
    {
        foreach (var call in _calls.Values)
        {
            if (call.Datacenter == datacenter)
            {
                call.Completion.TrySetResult(new CallResult(CallStatus.Lost));
            }
        }
    }

    private sealed class PendingCall(DatacenterId datacenter, MonotonicTime deadline)
    {
        public DatacenterId Datacenter => datacenter;

        public MonotonicTime Deadline => deadline;

        public TaskCompletionSource<CallResult> Completion { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
