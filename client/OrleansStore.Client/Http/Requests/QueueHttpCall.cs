using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Client.Http.Requests;

/// <summary>An operation on a queue. Its result is the body of the answer.</summary>
/// <param name="call">The operation.</param>
/// <param name="ticket">The id of all attempts; null if the operation needs none.</param>
internal sealed class QueueHttpCall(QueueCall call, WriteTicket? ticket) : JsonCall<byte[]>(
    new("queue", new HttpMethod(call.Method), call.ToTarget(), call.Body is QueueQuery ? null : QueueJson.Write(call.Body)),
    static (_, body) => body.ToArray())
{
    // These take several steps, and a count reads many keys.
    public override bool PrefersLongAttempts { get; } = call.Action is QueueAction.Count or QueueAction.Claim || call.Body is SelectionBody { State: not null };

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) =>
        ticket is null ? base.CreateMessage(endpoint) : WriteCall.AddId(base.CreateMessage(endpoint), ticket);

    public override byte[] GiveUp(bool mayBeUnderWay, StoreException fault) =>
        ticket is null ? base.GiveUp(mayBeUnderWay, fault) : throw ticket.GiveUp(mayBeUnderWay, fault);
}
