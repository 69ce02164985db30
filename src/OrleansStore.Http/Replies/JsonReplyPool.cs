using System.Collections.Concurrent;

namespace OrleansStore.Http.Replies;

/// <summary>Keeps a bounded number of answer buffers. Safe for concurrent use.</summary>
internal sealed class JsonReplyPool
{
    private const int MaxKept = 64;

    private readonly ConcurrentQueue<JsonReply> _kept = new();

    /// <summary>Returns an empty buffer, which must be passed to <see cref="Return"/> after use.</summary>
    public JsonReply Take() => _kept.TryDequeue(out var reply) ? reply : new JsonReply();

    /// <summary>Returns a buffer to the pool. Neither the buffer nor its content may be used afterwards.</summary>
    public void Return(JsonReply reply)
    {
        if (!reply.IsSmall || _kept.Count >= MaxKept)
        {
            reply.Dispose();
            return;
        }

        reply.Reset();
        _kept.Enqueue(reply);
    }
}
