using System.Collections.Concurrent;
using System.Text;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Calls;

/// <summary>Calls other silos about matters that concern no single bucket, and serves their calls. Safe for concurrent use.</summary>
internal sealed class SiloCalls(SiloId local, PeerMessenger messenger, PeerReachability peers, CorrelationIds ids, WorkGroup work)
{
    private readonly ConcurrentDictionary<SiloTopic, Func<ReadOnlyMemory<byte>, Task<byte[]>>> _handlers = new();
    private readonly ConcurrentDictionary<ulong, (SiloId Peer, TaskCompletionSource<SiloMessage> Reply)> _pending = new();

    /// <summary>Sets the handler of a topic. It refuses a call by throwing a <see cref="StoreException"/>.</summary>
    public void Handle(SiloTopic topic, Func<ReadOnlyMemory<byte>, Task<byte[]>> handler) => _handlers[topic] = handler;

    /// <summary>Calls a silo, which may be this one, at most once.</summary>
    /// <returns>The body of the reply, or else the reason why there is none. The call may have taken effect in either case.</returns>
    public async Task<(ReadOnlyMemory<byte> Body, string? Failure)> CallAsync(SiloId silo, SiloTopic topic, byte[] body, TimeSpan timeout)
    {
        var call = new SiloMessage(ids.Next(), topic, body);
        var reply = silo == local ? await AnswerAsync(call) : await SendAsync(silo, call, timeout);
        return reply.Topic == SiloTopic.Reply ? (reply.Body, null) : (default, Encoding.UTF8.GetString(reply.Body.Span));
    }

    public void OnMessage(SiloId from, SiloMessage message)
    {
        if (!message.IsReply)
        {
            work.Run("silo-call", async () => _ = messenger.TrySend(from, await AnswerAsync(message))
                || messenger.TrySend(from, Failure(message.CorrelationId, "Its answer is too large for the link.")));
        }
        else if (_pending.TryGetValue(message.CorrelationId, out var call) && call.Peer == from)
        {
            call.Reply.TrySetResult(message);
        }
    }

    public void AbandonCallsTo(SiloId peer)
    {
        foreach (var (id, call) in _pending.Where(each => each.Value.Peer == peer))
        {
            call.Reply.TrySetResult(Failure(id, "The link to it broke."));
        }
    }

    private static SiloMessage Failure(ulong id, string reason) => new(id, SiloTopic.Failure, Encoding.UTF8.GetBytes(reason));

    private async Task<SiloMessage> SendAsync(SiloId silo, SiloMessage call, TimeSpan timeout)
    {
        var (id, reply) = (call.CorrelationId, new TaskCompletionSource<SiloMessage>(TaskCreationOptions.RunContinuationsAsynchronously));
        _pending[id] = (silo, reply);
        using var timer = work.Time.CreateTimer(GiveUp, null, timeout, Timeout.InfiniteTimeSpan);
        using var stopping = work.Stopping.UnsafeRegister(GiveUp, null);
        var result = !peers.IsReachable(silo) ? Failure(id, "It cannot be reached.")
            : messenger.TrySend(silo, call) ? await reply.Task
            : Failure(id, "The link to it is busy.");
        _pending.TryRemove(id, out _);
        return result;

        void GiveUp(object? state) => reply.TrySetResult(Failure(id, "It did not answer in time."));
    }

    private async Task<SiloMessage> AnswerAsync(SiloMessage call)
    {
        try
        {
            return _handlers.TryGetValue(call.Topic, out var handler)
                ? new SiloMessage(call.CorrelationId, SiloTopic.Reply, await handler(call.Body))
                : Failure(call.CorrelationId, "It is starting, or its release does not know the request.");
        }
        catch (StoreException refusal)
        {
            return Failure(call.CorrelationId, refusal.Message);
        }
    }
}
