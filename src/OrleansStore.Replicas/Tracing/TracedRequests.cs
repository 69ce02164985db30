using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Service.Tracing;

/// <summary>The traced requests that one replica is working on. It passes the events of the replica's turns on to them.</summary>
/// <param name="local">The datacenter of the replica.</param>
internal sealed class TracedRequests(DatacenterId local)
{
    private readonly Dictionary<ulong, ReplicaTrace> _traces = [];

    public bool IsEmpty => _traces.Count == 0;

    public void Add(ulong token, ReplicaTrace trace, MonotonicTime now)
    {
        trace.OnSubmitted(now);
        _traces.Add(token, trace);
    }

    public void OnMessage(in RaftMessage message, MonotonicTime now)
    {
        if (message is not { Type: RaftMessageType.AppendResponse, Reject: false })
        {
            return;
        }

        foreach (var trace in _traces.Values)
        {
            if (trace.Index <= message.Index)
            {
                trace.OnDurable(ReplicaStepKind.Replicate, new DatacenterId(message.From.Datacenter), now);
            }
        }
    }

    public void OnWriteCompleted(ulong writeToken, MonotonicTime now)
    {
        foreach (var trace in _traces.Values)
        {
            if (trace.WriteToken <= writeToken)
            {
                trace.OnDurable(ReplicaStepKind.Sync, local, now);
            }
        }
    }

    public void BeforeFlush(MonotonicTime now)
    {
        foreach (var (token, trace) in _traces)
        {
            trace.OnFlush(now);
            if (trace.IsFinished)
            {
                _traces.Remove(token);
            }
        }
    }

    /// <summary>Finds the requests that the flush has proposed. Call it before the effects are performed.</summary>
    public void AfterFlush(BucketReplica replica, MonotonicTime now)
    {
        var writeToken = replica.Effects.Writes.FindLast(static write => !write.Entries.IsEmpty).Token;
        if (writeToken == 0)
        {
            return;
        }

        foreach (var (index, token) in replica.ListProposals())
        {
            if (_traces.TryGetValue(token, out var trace) && trace.Index == LogIndex.None)
            {
                trace.OnProposed(index, writeToken, now);
            }
        }
    }
}
