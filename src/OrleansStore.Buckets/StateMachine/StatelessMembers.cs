using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus.Membership;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>Which replicas of a bucket may hold its log without its records. Part of the replicated state; immutable.</summary>
/// <param name="Witness">The voter that may drop its records; <see cref="ReplicaId.None"/> for none.</param>
/// <param name="Held">The index up to which all other voters hold the log. The witness keeps the entries after it.</param>
/// <param name="Unfilled">
/// Replicas that may have dropped their records, as a witness or after they left. Each needs a snapshot before it counts as a full copy.
/// </param>
public sealed record StatelessMembers(ReplicaId Witness, LogIndex Held, ImmutableArray<ReplicaId> Unfilled)
{
    /// <summary>The initial value, in which every replica has the records.</summary>
    public static readonly StatelessMembers None = new(ReplicaId.None, LogIndex.None, []);

    /// <summary>Whether all fields have their initial values.</summary>
    public bool IsEmpty => Witness == ReplicaId.None && Held == LogIndex.None && Unfilled.IsEmpty;

    /// <summary>Whether a replica may lack the records.</summary>
    public bool Contains(ReplicaId replica) => replica == Witness || Unfilled.Contains(replica);

    /// <summary>Whether a group has the witness that it should have, and all other members have their records.</summary>
    public bool IsSettled(GroupConfig config, ReplicaId witness)
    {
        ArgumentNullException.ThrowIfNull(config);
        return Witness == witness && !Unfilled.Any(config.IsMember);
    }

    /// <inheritdoc/>
    public override string ToString() => $"witness {Witness}, held {Held}, unfilled [{string.Join(' ', Unfilled)}]";

    internal SetLogOnlyReplicasCommand ToCommand(WallTime stamp) => new(stamp, Witness, Held, Unfilled);
}
