namespace OrleansStore.Buckets.Commands;

/// <summary>Carries only the leader's timestamp, so that due records expire.</summary>
/// <param name="stamp">The leader's wall-clock time.</param>
public sealed class AdvanceTimeCommand(WallTime stamp) : BucketCommand(CommandKind.AdvanceTime, stamp);
