namespace OrleansStore.Grains.Abstractions;

/// <summary>The bytes of one flush of a stream.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="From">The sender's datacenter.</param>
/// <param name="Sequence">The number of the batch in its direction. Numbers are consecutive and start at 0.</param>
/// <param name="Bytes">The bytes, which are empty only in the last batch of a direction. They must not be modified once the batch is created.</param>
/// <param name="IsLast">Whether nothing follows in this direction.</param>
/// <remarks>Release 0.9 sends a field with the id 5, which must not be reused.</remarks>
[GenerateSerializer, Immutable, Alias("orleansstore.batch")]
public sealed record StreamBatch(
    [property: Id(0)] StreamId Stream, [property: Id(1)] string From, [property: Id(2)] long Sequence, [property: Id(3)] byte[] Bytes,
    [property: Id(4)] bool IsLast);
