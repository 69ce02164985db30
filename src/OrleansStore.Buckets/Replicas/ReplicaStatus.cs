using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;

namespace OrleansStore.Buckets.Replicas;

/// <summary>The status of a replica and its view of the group.</summary>
/// <param name="Role">Its Raft role.</param>
/// <param name="Term">Its term.</param>
/// <param name="Leader">The leader; <see cref="ReplicaId.None"/> while it is not known.</param>
/// <param name="Commit">The last entry known to be committed.</param>
/// <param name="Applied">The last entry applied.</param>
/// <param name="LastIndex">The last entry of the log.</param>
/// <param name="Hibernation">Whether it sleeps.</param>
/// <param name="Config">The members.</param>
public readonly record struct ReplicaStatus(
    RaftRole Role, Term Term, ReplicaId Leader, LogIndex Commit, LogIndex Applied, LogIndex LastIndex, HibernationPhase Hibernation, GroupConfig Config)
{
    /// <summary>
    /// The index of the entry that established <see cref="Config"/>, or <see cref="LogIndex.None"/> if it came from a snapshot or never changed. The change
    /// survives a crash once the stored commit index covers this entry.
    /// </summary>
    public LogIndex ConfigIndex { get; init; }

    /// <summary>Whether the log holds a change of the members that is not applied yet, committed or not.</summary>
    public bool HasNewerConfig { get; init; }

    /// <summary>The replicas that may lack the records, as of the applied index.</summary>
    public StatelessMembers Stateless { get; init; } = StatelessMembers.None;

    /// <summary>Whether this replica has dropped its records.</summary>
    public bool IsHollow { get; init; }

    /// <inheritdoc cref="Repair.RepairRequester.WantedIndex"/>
    internal LogIndex? RepairIndex { get; init; }

    /// <inheritdoc cref="BucketState.NeedsKeeper"/>
    internal bool NeedsKeeper { get; init; }

    /// <inheritdoc cref="BucketState.RecordBytes"/>
    internal long RecordBytes { get; init; }

    /// <summary>The number of splits that the applied state has passed; 0 if it is log-only.</summary>
    internal byte Splits { get; init; }

    internal Splits.SplitStage SplitStage { get; init; }

    /// <inheritdoc cref="Splits.ReplicaSplit.LacksSpace"/>
    internal bool SplitLacksSpace { get; init; }

    /// <inheritdoc cref="Splits.ReplicaSplit.RemainingBytes"/>
    internal long SplitRemainingBytes { get; init; }

    /// <inheritdoc cref="BucketReplica.IsChangingMembers"/>
    internal bool IsChangingMembers { get; init; }

    /// <inheritdoc cref="Raft.ApplyGate.WaitsFor"/>
    internal string? ApplyWaitsFor { get; init; }

    internal static ReplicaStatus Of(RaftCore core, AppliedState applied, ReplicaParts parts) => new(
        core.Role, core.Term, core.Leader, core.CommitIndex, applied.Index, core.LastEntry.Index, core.Hibernation, core.Config)
    {
        ConfigIndex = applied.ConfigIndex,
        HasNewerConfig = core.HasNewerConfig,
        Stateless = applied.State.Stateless,
        IsHollow = applied.State.IsHollow,
        RepairIndex = parts.OwnRepair.WantedIndex,
        RecordBytes = applied.State.RecordBytes,
        NeedsKeeper = applied.State.NeedsKeeper,
        Splits = applied.State.Range.Splits,
        SplitStage = parts.Split.Stage,
        SplitLacksSpace = parts.Split.LacksSpace,
        SplitRemainingBytes = parts.Split.RemainingBytes,
        IsChangingMembers = parts.Conditions.IsChangingMembers,
        ApplyWaitsFor = parts.ApplyGate.WaitsFor,
    };
}
