namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>An operation on a queue, with the body that it has in the HTTP API. The timeout of the call includes the wait of a claim.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.call-queue")]
internal sealed record CallQueue(int Action, string Name, string Schedule, byte[] Body, string IdempotencyKey) : RouterRequest<QueueMessage>;

/// <summary>The body of the answer to a <see cref="CallQueue"/>.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.queue-answer")]
internal sealed record QueueMessage(byte[] Body);
