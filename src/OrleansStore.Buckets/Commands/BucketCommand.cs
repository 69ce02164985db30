namespace OrleansStore.Buckets.Commands;

/// <summary>One command of a bucket: the data of a log entry, decoded. Immutable.</summary>
public abstract class BucketCommand
{
    private protected BucketCommand(CommandKind kind, WallTime stamp)
    {
        if (!stamp.IsStorable)
        {
            throw new ArgumentOutOfRangeException(nameof(stamp), stamp, "The timestamp is outside the range that can be stored.");
        }

        Kind = kind;
        Stamp = stamp;
    }

    /// <summary>The kind of command.</summary>
    public CommandKind Kind { get; }

    /// <summary>The leader's wall-clock time when it proposed the command. The time applied is the latest stamp so far.</summary>
    public WallTime Stamp { get; }
}
