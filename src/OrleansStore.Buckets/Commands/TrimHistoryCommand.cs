namespace OrleansStore.Buckets.Commands;

/// <summary>Drops the older half of the history. It is replicated, because transactions can read the past and must have one result on all replicas.</summary>
internal sealed class TrimHistoryCommand(WallTime stamp) : BucketCommand(CommandKind.TrimHistory, stamp);
