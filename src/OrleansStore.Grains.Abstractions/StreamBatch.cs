namespace OrleansStore.Grains.Abstractions;

/// <summary>The bytes of one flush of a stream.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="From">The sender's datacenter.</param>
/// <param name="Sequence">The number of the batch in its direction. Numbers are consecutive and start at 0.</param>
/// <param name="Bytes">The bytes, which are empty only in the last batch of a direction. They must not be modified once the batch is created.</param>
/// <param name="IsLast">Whether nothing follows in this direction.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.batch")]
public sealed record StreamBatch(
    [property: Id(0)] StreamId Stream, [property: Id(1)] string From, [property: Id(2)] long Sequence, [property: Id(3)] byte[] Bytes,
    [property: Id(4)] bool IsLast)
{
    /// <summary>Always true. Release 0.8 uses <see cref="IPeerGatewayGrain.PostAsync"/> only after it has received that.</summary>
    [Id(5)]
    public bool AcceptsOneWayCalls { get; init; }
}
