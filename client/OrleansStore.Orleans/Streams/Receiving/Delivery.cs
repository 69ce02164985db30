using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers.Streams.Common;
using Orleans.Serialization;
using Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>One event on its way to a subscriber, which deserializes it. An event that cannot be deserialized therefore stops no other stream.</summary>
/// <remarks>
/// Observers get tokens with the event index 0. Orleans also remembers the token of a subscriber's last delivery, and opens a cursor with it after a failover.
/// That token has a negative index, so the cache can tell a subscriber that continues from one that rewinds.
/// </remarks>
[GenerateSerializer, Immutable, Alias("orleansstore.streams.delivery"), SerializationCallbacks(typeof(OnDeserializedCallbacks))]
internal sealed class Delivery : IBatchContainer, IOnDeserialized
{
    /// <summary>The event was above the checkpoint. The checkpoint then passes no later event before this subscriber has it.</summary>
    public const int LiveIndex = -1;

    /// <summary>The subscriber had rewound to below the checkpoint.</summary>
    public const int ReplayIndex = -2;

    [Id(0)]
    private readonly byte[] _payload;

    [Id(1)]
    private readonly byte[] _context;

    [NonSerialized]
    private Serializer _serializer;

    public Delivery(EventCursor cursor, StoredEvent stored, StreamSequenceToken token, Serializer serializer)
    {
        (_payload, _context, _serializer) = (stored.Payload, stored.Context, serializer);
        (Cursor, StreamId, SequenceToken) = (cursor, stored.Stream, token);
    }

    /// <summary>The cursor that returned the event; null in another process.</summary>
    [field: NonSerialized]
    public EventCursor? Cursor { get; }

    [Id(2)]
    public StreamId StreamId { get; }

    [Id(3)]
    public StreamSequenceToken SequenceToken { get; }

    public IEnumerable<Tuple<T, StreamSequenceToken>> GetEvents<T>() => _payload.Length == 0
        ? []
        : [new((T)_serializer.Deserialize<object>(_payload), new EventSequenceTokenV2(SequenceToken.SequenceNumber))];

    public bool ImportRequestContext()
    {
        if (_context.Length == 0)
        {
            return false;
        }

        RequestContextExtensions.Import(_serializer.Deserialize<Dictionary<string, object>>(_context));
        return true;
    }

    public void OnDeserialized(DeserializationContext context) => _serializer = context.ServiceProvider.GetRequiredService<Serializer>();
}
