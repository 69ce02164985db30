using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>The requests that one replica has not answered yet, by token. Used only in the bucket's turns.</summary>
internal sealed class PendingReplies(DatacenterId local, MemoryMonitor memory, SiloClock clock)
{
    private readonly Dictionary<ulong, HostInput.Request> _requests = [];
    private ulong _lastToken;

    /// <summary>The timings of the traced requests; null while no request is traced.</summary>
    public TracedRequests? Traced { get; private set; }

    /// <summary>Registers a request, and returns the token with which to submit it.</summary>
    public ulong Add(HostInput.Request request)
    {
        var token = ++_lastToken;
        _requests.Add(token, request);
        if (request.Trace is { } trace)
        {
            (Traced ??= new TracedRequests(local)).Add(token, trace, clock.Now);
        }

        return token;
    }

    /// <summary>Notes the progress of the traced requests.</summary>
    public void AfterFlush(BucketReplica replica)
    {
        Traced?.AfterFlush(replica, clock.Now);
        Traced = Traced is { IsEmpty: false } ? Traced : null;
    }

    /// <summary>Passes the replies in a replica's effects to their callers.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="holdsClaim">Whether the activation still holds its claim. If not, replies that a newer activation could contradict are withheld.</param>
    public void Complete(BucketReplica replica, bool holdsClaim)
    {
        foreach (var reply in replica.Effects.Replies)
        {
            if (_requests.Remove(reply.Token, out var request))
            {
                var answer = (holdsClaim ? WithMemoryUsage(reply) : Refusals.Withhold(reply)) with { Applied = replica.Applied };
                answer = request.Content.Nearby == SiloId.None ? answer : answer with { Leader = replica.Status.Leader };
                request.Reply(replica.State.Range.Splits > request.Content.Splits ? AfterSplit(answer, request.Content, replica) : answer);
            }
        }
    }

    /// <summary>Ends all requests with an unknown outcome, because the other replicas may still commit their proposals.</summary>
    public void AbandonAll()
    {
        foreach (var (token, request) in _requests)
        {
            request.Reply(new BucketReply(token));
        }

        _requests.Clear();
    }

    /// <summary>Adds the memory usage to an out-of-memory refusal. The usage is empty if other datacenters caused the refusal.</summary>
    private BucketReply WithMemoryUsage(in BucketReply reply) => reply.Write is { Status: WriteStatus.MemoryFull } refused
        ? reply with { Write = refused with { Memory = memory.State >= MemoryState.Full ? memory.Reading.Usage : default(MemoryUsage) } }
        : reply;

    /// <summary>A read that has waited across the split may have missed the child's keys. A write was decided before the split, or refused.</summary>
    private static BucketReply AfterSplit(in BucketReply reply, BucketRequest request, BucketReplica replica)
    {
        var answer = request is ReadRequest or PageRequest or QueryRequest ? Refusals.NotLeader(request) with { Leader = replica.Status.Leader } : reply;
        return answer with { LaterSplits = replica.State.Range.Splits };
    }
}
