using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Streams;

namespace OrleansStore.Orleans.Streams;

/// <summary>Sends an empty batch to a stream after each new subscription.</summary>
/// <remarks>Orleans looks for the subscribers of an idle stream only at its next event, so a subscriber that rewinds would get nothing until then.</remarks>
internal sealed partial class SubscriptionFilter(IServiceProvider services, ILogger<SubscriptionFilter> logger) : IIncomingGrainCallFilter
{
    // Orleans has no hook for new subscriptions, and the grain interface is internal.
    public Task Invoke(IIncomingGrainCallContext context) =>
        context is { MethodName: OrleansInternals.Subscription, InterfaceName: OrleansInternals.Rendezvous } ? SubscribeAsync(context) : context.Invoke();

    [LoggerMessage(20, LogLevel.Warning, "A subscription to stream {Stream} could not be announced. If it rewinds, it may wait for the stream's next event.")]
    private static partial void LogNotAnnounced(ILogger logger, Exception error, QualifiedStreamId stream);

    private async Task SubscribeAsync(IIncomingGrainCallContext context)
    {
        await context.Invoke();
        if (context.Request.GetArgument(1) is QualifiedStreamId stream
            && services.GetKeyedService<IQueueAdapterFactory>(stream.ProviderName) is StreamAdapter adapter)
        {
            // The subscription is stored, so its call must not fail or time out because of this send.
            AnnounceAsync(adapter, stream).Ignore();
        }
    }

    private async Task AnnounceAsync(StreamAdapter adapter, QualifiedStreamId stream)
    {
        try
        {
            await adapter.QueueMessageBatchAsync<object>(stream.StreamId, [], token: null, requestContext: null);
        }
        catch (OrleansException error)
        {
            LogNotAnnounced(logger, error, stream);
        }
    }
}
