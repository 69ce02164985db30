using OrleansStore.Buckets.StateMachine;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>A replica as it was read from storage.</summary>
/// <param name="Opened">Its log and its claim, which is held.</param>
/// <param name="State">The state of its newest snapshot, or a new state.</param>
internal sealed record StoredReplica(OpenedReplica Opened, BucketState State);
