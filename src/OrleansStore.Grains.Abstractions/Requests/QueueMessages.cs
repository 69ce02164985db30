namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>An operation on a queue, with the body that it has in the HTTP API. The timeout of the call includes the wait of a claim.</summary>
/// <remarks>A silo of release 0.9 reads only the idempotency key, and a client of that release sends no identity.</remarks>
[GenerateSerializer, Immutable, Alias("orleansstore.call-queue")]
internal sealed record CallQueue(int Action, string Name, string Schedule, byte[] Body, string IdempotencyKey, RequestIdentity Identity = default)
    : RouterRequest<QueueMessage>;

/// <summary>The body of the answer to a <see cref="CallQueue"/>.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.queue-answer")]
internal sealed record QueueMessage(byte[] Body);
