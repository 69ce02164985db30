using Orleans.Providers.Streams.Common;
using Orleans.Serialization;
using Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans;

/// <summary>An event that a subscriber kept refusing, and that Orleans has skipped for it. Immutable.</summary>
public sealed class StreamDeadLetter
{
    private readonly StoredEvent _event;
    private readonly Serializer _serializer;

    internal StreamDeadLetter(StoreKey key, StoredEvent refused, Guid subscriptionId, Serializer serializer) =>
        (Key, _event, SubscriptionId, _serializer) = (key, refused, subscriptionId, serializer);

    /// <summary>The stream to which the event was sent.</summary>
    public StreamId StreamId => _event.Stream;

    /// <summary>The token that subscribers got with the event.</summary>
    public StreamSequenceToken Token => new EventSequenceTokenV2(_event.Number);

    /// <summary>The <c>HandleId</c> of the subscription; empty if Orleans failed before it called the subscriber.</summary>
    public Guid SubscriptionId { get; }

    internal StoreKey Key { get; }

    /// <summary>Deserializes the event. Exceptions of Orleans' serializer are passed through.</summary>
    /// <exception cref="InvalidCastException">The event has another type. Every event can be read as an <see cref="object"/>.</exception>
    public T GetEvent<T>() => (T)_serializer.Deserialize<object>(_event.Payload);
}
