namespace OrleansStore.Buckets.Replicas;

/// <content>Session reads, which any replica serves once it has applied the index that the client has seen.</content>
public sealed partial class BucketReplica
{
    // The highest index for which this replica has requested the leader's commit index.
    private LogIndex _requestedUpTo;

    /// <summary>Answers a read now, or once the state includes the index that the client has seen.</summary>
    private void AnswerHere(ulong token, BucketRequest request)
    {
        if (request.After == LogIndex.None)
        {
            AnswerRead(token, request);
        }
        else if (request.After > _applied)
        {
            AwaitSeen(token, request);
        }
        else if (request is ReadRequest read ? _state.IsBeingChanged(read.Key) : _state.IsBeingChanged(RangeOf(request)))
        {
            // The client may already have seen this transaction commit, and must then read its changes. Only the leader knows the outcome or can find it out.
            Refuse(token, request, Refusal.NotLeader);
        }
        else
        {
            AnswerRead(token, request);
        }
    }

    private void AwaitSeen(ulong token, BucketRequest request)
    {
        if (_time.Now >= request.Deadline)
        {
            Refuse(token, request, Refusal.Unavailable);
            return;
        }

        if (PendingRequests >= _options.MaxPendingRequests)
        {
            Refuse(token, request, Refusal.Throttled);
            return;
        }

        _confirmed.Add((request.After, token, request));
        if (request.After > _requestedUpTo)
        {
            // The leader normally sends its commit index only with other messages, so request it. If the request is lost, the next append or heartbeat carries
            // it.
            _requestedUpTo = request.After;
            _core.ReadIndex(_time.Now, ++_lastRound);
        }
    }
}
