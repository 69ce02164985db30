using OrleansStore.Contract.Jobs;

namespace OrleansStore.Client.Http.Requests;

/// <summary>An operation on a queue. Its result is the body of the answer.</summary>
/// <param name="call">The operation.</param>
/// <param name="idempotencyKey">Lets a repeated attempt learn that an earlier one has moved the job.</param>
internal sealed class QueueHttpCall(QueueCall call, string idempotencyKey) : JsonCall<byte[]>(
    new("queue", new HttpMethod(call.Method), call.ToTarget(), call.Body is QueueQuery ? null : QueueJson.Write(call.Body))
    {
        Header = call.IsRead ? null : (HeaderNames.IdempotencyKey, idempotencyKey),
    },
    static (_, body) => body.ToArray())
{
    // A count reads many keys, and a claim whose answer is given up costs its jobs an attempt.
    public override bool PrefersLongAttempts { get; } = call.Action is QueueAction.Count or QueueAction.Claim || call.Body is SelectionBody { State: not null };
}
