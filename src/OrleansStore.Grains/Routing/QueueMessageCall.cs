using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Grains.Files;
using OrleansStore.Service;
using OrleansStore.Service.Requests.Jobs;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Routing;

/// <summary>Translates a message about queues into a request to this silo's pipeline.</summary>
internal static class QueueMessageCall
{
    /// <summary>Performs the operation in a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="timeout">The timeout of the call.</param>
    /// <param name="enterAsync">Authenticates the caller within a timeout, and opens the keyspace.</param>
    public static async ValueTask<RouterAnswer<QueueMessage>> AnswerAsync(
        CallQueue message, TimeSpan timeout, Func<TimeSpan, ValueTask<(IStoreService Store, RequestContext Context)>> enterAsync)
    {
        try
        {
            var action = (QueueAction)message.Action;
            var body = message.Body.Length <= QueueLimits.MaxBodyBytesOf(action)
                ? QueueCall.ReadBody(action, message.Body)
                : throw new StoreException(ErrorCode.ValueTooLarge, $"The request has more than {QueueLimits.MaxBodyBytesOf(action)} bytes.");
            var call = new QueueCall(action, message.Name, body, message.Schedule);
            var (store, context) = await enterAsync(timeout > call.Wait ? timeout - call.Wait : timeout);
            var identity = message.Identity == default ? new RequestIdentity(RequestId.ForKey(message.IdempotencyKey)) : message.Identity;
            var request = QueueRequests.Of(call, identity);
            return new() { Result = new QueueMessage(QueueJson.Write(await store.ExecuteAsync(request, context, CancellationToken.None))) };
        }
        catch (MalformedJsonException mistake)
        {
            return new() { Refusal = mistake.Code, Detail = mistake.Message };
        }
        catch (StoreException failure)
        {
            return FileAnswers.Of<QueueMessage>(failure);
        }
    }
}
