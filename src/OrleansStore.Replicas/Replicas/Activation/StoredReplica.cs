using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Membership;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>A replica as it was read from storage.</summary>
/// <param name="Opened">Its log and its claim, which is held.</param>
/// <param name="State">Its state.</param>
/// <param name="Applied">The last entry that the state contains.</param>
/// <param name="Config">The members as of that entry.</param>
internal sealed record StoredReplica(OpenedReplica Opened, BucketState State, LogIndex Applied, GroupConfig Config);
