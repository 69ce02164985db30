using OrleansStore.Buckets.Replicas.LocalState;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>The requests that arrived while no leader was known. They wait for the election that they triggered.</summary>
internal sealed class ElectionWaiters(ReplicaClock clock, Responder responder)
{
    private readonly List<(ulong Token, BucketRequest Request)> _requests = [];

    public int Count => _requests.Count;

    public void Add(ulong token, BucketRequest request) => _requests.Add((token, request));

    public (ulong Token, BucketRequest Request)[] TakeAll()
    {
        var all = _requests.ToArray();
        _requests.Clear();
        return all;
    }

    public void Expire()
    {
        for (var i = _requests.Count - 1; i >= 0; i--)
        {
            if (clock.Now >= _requests[i].Request.Deadline)
            {
                responder.Refuse(_requests[i].Token, _requests[i].Request, Refusal.Unavailable);
                _requests.RemoveAt(i);
            }
        }
    }
}
