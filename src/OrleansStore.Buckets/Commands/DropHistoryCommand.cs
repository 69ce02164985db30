namespace OrleansStore.Buckets.Commands;

/// <summary>Drops most of the history, because its events keep deleted values on a disk that is full.</summary>
internal sealed class DropHistoryCommand(WallTime stamp) : BucketCommand(CommandKind.DropHistory, stamp)
{
    /// <summary>The history that stays. It is less than one full batch of a deletion by prefix, so those batches leave no events.</summary>
    public const long KeptBytes = 256 * 1024;
}
