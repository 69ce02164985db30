using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.Commands;

/// <summary>Makes the bucket vote on its part of a cross-bucket transaction. Duplicates get the same vote. From feature level 2 on.</summary>
/// <param name="stamp">The leader's wall-clock time.</param>
/// <param name="part">The part.</param>
public sealed class PrepareCommand(WallTime stamp, TransactionPart part) : BucketCommand(CommandKind.Prepare, stamp)
{
    /// <summary>The part.</summary>
    public TransactionPart Part { get; } = part ?? throw new ArgumentNullException(nameof(part));
}
