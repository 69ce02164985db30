using OrleansStore.Client.Http;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>The settings that all calls of a client share.</summary>
/// <param name="Options">The timeouts and backoff settings.</param>
/// <param name="Time">The clock.</param>
/// <param name="Random">The source of backoff jitter.</param>
internal sealed record CallSettings(GrainStoreOptions Options, TimeProvider Time, LockedRandom Random);
