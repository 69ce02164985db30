namespace OrleansStore.Orleans.Streams.Log;

/// <summary>An event of a queue.</summary>
/// <param name="Number">Rises within the queue, with gaps.</param>
/// <param name="Stream">The stream.</param>
/// <param name="Payload">The event in the format of Orleans' serializer; empty for an empty batch.</param>
/// <param name="Context">The serialized request context of the producer; empty if it had none.</param>
internal sealed record StoredEvent(long Number, StreamId Stream, byte[] Payload, byte[] Context)
{
    private const int OverheadBytes = 160;

    public int MemoryBytes => OverheadBytes + Stream.FullKey.Length + Payload.Length + Context.Length;
}
