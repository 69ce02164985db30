using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Tracing;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas;

/// <content>Calls to replicas: of this process through their mailboxes, of other processes through their actors or the links.</content>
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

    // The first feature level that supports increments with an expiry, files and backups.
    private const uint FilesLevel = 4;

    // Calls that wait for an answer, by correlation id.
    private readonly ConcurrentDictionary<ulong, PendingCall> _calls = new();
    private readonly ActorCalls? _actorCalls;
    private readonly uint _callTag;
    private uint _lastCall;

    /// <inheritdoc/>
    public ValueTask<CallResult> CallAsync(
        DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (NeedsCoordination(request) && datacenter != Local && IsReachable(datacenter) && !CanRead(datacenter, request))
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

        if (datacenter == Local && Gate.IsHere(bucket))
        {
            return AwaitAsync(datacenter, request, id => TryPost(bucket, id, request, context.Trace?.Context), cancellationToken);
        }

        return datacenter == Local && _actorCalls?.CanSend(request, Now) == true && Placement.Contains(bucket) && Placement.IsHeldBy(bucket, Local)
            ? AwaitAsync(datacenter, request, id => TrySendToActor(bucket, id, request, context), cancellationToken)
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

    /// <inheritdoc/>
    IBucketAdministration IBucketClient.AdministrationOf(BucketId bucket)
    {
        // The constructor checks that the bucket has a replica here. Other buckets must not get an actor.
        var local = new ReplicaAdministration(this, bucket);
        return Gate.Actors?.AdministrationOf(bucket) ?? local;
    }

    /// <summary>Executes a request that another process of this datacenter has sent to the actor of a bucket.</summary>
    /// <param name="bucket">The bucket of the actor.</param>
    /// <param name="envelope">An encoded <see cref="ForwardedRequest"/>.</param>
    /// <param name="unloaded">Signals that the actor has lost its replica. It is deactivating, and must not wait any longer.</param>
    /// <returns>An encoded <see cref="ForwardedReply"/>; null if the request is invalid or the reply is too large.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<byte[]?> ExecuteAsync(BucketId bucket, byte[] envelope, CancellationToken unloaded)
    {
        ForwardedRequest forwarded;
        try
        {
            forwarded = ForwardedRequestCodec.Decode(envelope, Now);
            if (forwarded.Bucket != bucket)
            {
                throw new CorruptionException($"A request for bucket {forwarded.Bucket} was sent to the actor of bucket {bucket}.");
            }
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            LogBadPayload(Local, reason);
            return null;
        }

        CallResult result;
        try
        {
            result = await AwaitAsync(
                Local, forwarded.Request, id => !unloaded.IsCancellationRequested && TryPost(bucket, id, forwarded.Request, forwarded.Trace), unloaded);
        }
        catch (OperationCanceledException) when (unloaded.IsCancellationRequested)
        {
            // The request stays in the mailbox, and the next activation may execute it.
            result = new CallResult(CallStatus.Lost);
        }

        return Messenger.EncodeReply(forwarded.CorrelationId, bucket, result);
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

    private bool TrySendToActor(BucketId bucket, ulong id, BucketRequest request, RequestContext context)
    {
        if (Messenger.EncodeRequest(id, bucket, request, context, Now) is not { } envelope)
        {
            return false;
        }

        // The task does not fault. The pending call ends at its deadline if the actor takes longer.
        _ = CallActorAsync(bucket, id, envelope);
        return true;
    }

    private async Task CallActorAsync(BucketId bucket, ulong id, byte[] envelope) => Complete(Local, id, await _actorCalls!.CallAsync(bucket, envelope));

    private void Complete(DatacenterId from, ulong id, in CallResult result)
    {
        if (_calls.TryGetValue(id, out var call) && call.Datacenter == from)
        {
            call.Completion.TrySetResult(result);
        }
    }

    private static bool NeedsCoordination(BucketRequest request) =>
        request is WriteRequest { Transaction.NeedsCoordination: true } or PartRequest or QueryRequest;

    // Older releases treat a payload with an unknown kind or consistency as corrupt.
    private bool CanRead(DatacenterId to, BucketRequest request) => to == Local || _environment.Links.FeatureLevelOf(to) >= request switch
    {
        CutRequest => FilesLevel,
        WriteRequest write when TransactionCodec.NeedsLevel3(write.Transaction) => FilesLevel,
        PartRequest { Command: PrepareCommand prepare } when TransactionCodec.NeedsLevel3(prepare.Part.Transaction) => FilesLevel,
        QueryRequest { Transaction: { UsesFiles: true } or { Ordered: not null } } => FilesLevel,
        PageRequest { Scan: { Delimiter.IsEmpty: false } or { IncludeTotals: true } } => FilesLevel,
        WriteRequest or PartRequest or QueryRequest when NeedsCoordination(request) => CoordinationLevel,
        { After.Value: > 0 } => CoordinationLevel,
        HistoryRequest or PageRequest { Scan.Moment.IsNow: false } => HistoryLevel,
        ReadRequest { Consistency: ReadConsistency.Uncommitted } or PageRequest { Scan.Consistency: ReadConsistency.Uncommitted } => UncommittedReadsLevel,
        _ => 0,
    };

    private bool TryPost(BucketId bucket, ulong id, BucketRequest request, ActivityContext? caller)
    {
        if (_left.ContainsKey(bucket) || HostOf(bucket) is not { State: not HostState.Failed } host)
        {
            return false;
        }

        var trace = caller is { } span ? ReplicaTrace.Start(span, bucket, Now) : null;
        if (!host.TryPost(new HostInput.Request(request, Now, reply => Complete(Local, id, ToResult(reply, trace))) { Trace = trace }))
        {
            Complete(Local, id, ToResult(Refusals.Throttled(request)));
        }

        return true;
    }

    // A reply without an answer comes from a replica that failed while the request was under way.
    private static CallResult ToResult(in BucketReply reply) => reply.IsAnswer ? new CallResult(CallStatus.Answered, reply) : new CallResult(CallStatus.Lost);

    private CallResult ToResult(in BucketReply reply, ReplicaTrace? trace)
    {
        if (trace is null)
        {
            return ToResult(reply);
        }

        var timings = trace.Finish(reply.Applied, Now);
        if (trace.IsSampled)
        {
            Run(new ReplicaSpans(trace.Caller, timings, Time.GetUtcNow(), trace.Bucket, Local, Placement.Topology).Export);
        }

        return ToResult(reply) with { Timings = trace.IsExplained ? timings : null };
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
