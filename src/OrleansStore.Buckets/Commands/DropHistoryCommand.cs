namespace OrleansStore.Buckets.Commands;

/// <summary>Drops most of the history, because its events keep deleted values on a disk that is full.</summary>
/// <remarks>
/// The leader proposes it only if a deletion deletes something, no healthy replica can take over, and the silo's records are large enough to bring its disk
/// above the reserve. A full disk alone drops nothing, because another program may have caused it.
/// </remarks>
internal sealed class DropHistoryCommand(WallTime stamp) : BucketCommand(CommandKind.DropHistory, stamp)
{
    /// <summary>The history that stays. It is less than one full batch of a deletion by prefix, so those batches leave no events.</summary>
    public const long KeptBytes = 256 * 1024;
}
