using Microsoft.Extensions.Logging;
using Orleans.Runtime.Messaging;
using Orleans.Streams;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>Reports the handshakes and deliveries of a pulling agent to its cache. It runs on the scheduler of that agent.</summary>
/// <remarks>Orleans tells a cache neither that a subscriber is waiting, nor whose token it passes, nor why a delivery failed.</remarks>
internal sealed partial class SubscriberCallFilter(ILogger<SubscriberCallFilter> logger) : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context) =>
        context.InterfaceName == OrleansInternals.Consumer && context.SourceContext?.GetComponent<EventCache>() is { } cache
            ? context.MethodName switch
            {
                OrleansInternals.Handshake => HandshakeAsync(context, cache),
                OrleansInternals.Delivery => DeliverAsync(context, cache),
                _ => context.Invoke(),
            }
            : context.Invoke();

    [LoggerMessage(30, LogLevel.Warning, "Stream subscriber {Subscriber} did not answer its handshake. Its first delivery repeats the handshake.")]
    private static partial void LogNoHandshake(ILogger logger, Exception error, GrainId subscriber);

    [LoggerMessage(
        31, LogLevel.Warning,
        "Stream subscriber {Subscriber} resumed with token {Token}, which is beyond the end of its queue and may be from another provider. It is ignored.")]
    private static partial void LogForeignToken(ILogger logger, GrainId subscriber, StreamSequenceToken token);

    private static Guid SubscriptionOf(IOutgoingGrainCallContext context) => ((GuidId)context.Request.GetArgument(0)!).Guid;

    private static bool IsOutage(Exception? error) => error is not null
        && (error is SiloUnavailableException or ConnectionFailedException
            || ((error as StoreException)?.Code ?? ProviderFailure.CodeOf(error)) is ErrorCode.Unavailable or ErrorCode.OutcomeUnknown or ErrorCode.Throttled
                or ErrorCode.AccessStale or ErrorCode.DiskFull or ErrorCode.MemoryFull or ErrorCode.QuotaExceeded
            || IsOutage(error.InnerException));

    private async Task HandshakeAsync(IOutgoingGrainCallContext context, EventCache cache)
    {
        var (subscription, held) = (SubscriptionOf(context), cache.BeginHandshake());
        try
        {
            await context.Invoke();
        }
        catch (Exception error) when (error is not ClientNotAvailableException)
        {
            // Orleans would repeat the handshake, and pause the whole queue meanwhile. A failing delivery delays only its own subscriber.
            LogNoHandshake(logger, error, context.TargetId);
            context.Result = null;
        }
        finally
        {
            cache.EndHandshake(held);
        }

        Resume(context, cache, subscription, previous: null);
    }

    private async Task DeliverAsync(IOutgoingGrainCallContext context, EventCache cache)
    {
        var batch = context.Request.GetArgument(2)!;
        var cursor = ((Delivery)(batch is IBatchContainerBatch several ? several.BatchContainers[0] : batch)).Cursor!;
        var subscription = SubscriptionOf(context);
        try
        {
            await context.Invoke();
        }
        catch (Exception error)
        {
            cursor.RecordFailedAttempt(new DeliveryFailure(subscription, error, IsOutage(error)));
            throw;
        }

        if (context.Result is null)
        {
            cursor.RecordSuccess();
        }

        Resume(context, cache, subscription, cursor);
    }

    /// <summary>Handles a response in which the subscriber names the token that it expects.</summary>
    private void Resume(IOutgoingGrainCallContext context, EventCache cache, Guid subscription, EventCursor? previous)
    {
        // The type of the response is internal to Orleans, as is the bit that marks the id of an implicit subscription.
        if (context.Result?.GetType().GetProperty(OrleansInternals.HandshakeToken)?.GetValue(context.Result) is StreamSequenceToken token
            && !cache.TryResume(token, isImplicit: subscription.ToByteArray()[^1] >= 0x80, previous))
        {
            LogForeignToken(logger, context.TargetId, token);
        }
    }
}
