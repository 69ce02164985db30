namespace OrleansStore.Orleans.Streams.Log;

/// <summary>A request to store a batch. All attempts have the same id.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.streams.append")]
internal sealed record Append([property: Id(0)] Guid Id, [property: Id(1)] EventBatch Batch);
