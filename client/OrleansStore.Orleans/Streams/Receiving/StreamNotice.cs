using Orleans.Providers.Streams.Common;
using Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>Makes the pulling agent run the cursors of a stream. The agent passes it from the receiver to the cache, and never to a subscriber.</summary>
/// <param name="StreamId">The stream.</param>
/// <param name="Number">The number at which a new subscriber starts.</param>
/// <param name="Event">A new event; null if the notice only wakes the cursors.</param>
internal sealed record StreamNotice(StreamId StreamId, long Number, StoredEvent? Event) : IBatchContainer
{
    public StreamSequenceToken SequenceToken => new EventSequenceTokenV2(Number);

    public IEnumerable<Tuple<T, StreamSequenceToken>> GetEvents<T>() => [];

    public bool ImportRequestContext() => false;
}
