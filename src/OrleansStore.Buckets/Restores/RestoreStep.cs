using System.Buffers.Binary;

namespace OrleansStore.Buckets.Restores;

/// <summary>One step of a restore in one bucket. Every step can be repeated, so it needs no request id.</summary>
/// <remarks>
/// A step travels as a transaction of two puts on reserved system keys, so the log, the links and the retries treat it like any write. The first put has the
/// action as its flags, and the epoch (8 bytes, little-endian) and the start of the argument as its value. The second has the rest of the argument, because a
/// packed record can be longer than a value. It needs feature level 3.
/// </remarks>
/// <param name="Action">The kind of step.</param>
/// <param name="Epoch">The epoch that identifies the restore.</param>
/// <param name="Argument">A revision (8 bytes), a batch or a path, depending on the action.</param>
internal readonly record struct RestoreStep(RestoreAction Action, Epoch Epoch, ReadOnlyMemory<byte> Argument = default)
{
    // The second put takes the end of an argument, up to the longest value. That part is sent and read without a copy.
    private const int MaxTailBytes = StoreLimits.MaxValueBytes;

    private static readonly StoreKey HeadKey = new(NamespaceId.System, "restore-step"u8.ToArray());
    private static readonly StoreKey TailKey = new(NamespaceId.System, "restore-tail"u8.ToArray());

    /// <summary>Creates the first step.</summary>
    /// <param name="epoch">The epoch that identifies the restore.</param>
    /// <param name="highest">The highest revision in the backup. The bucket advances beyond it, even if the clock of its leader is behind.</param>
    /// <param name="replaces">Whether the records of the bucket are deleted. Otherwise it must be empty.</param>
    public static RestoreStep Begin(Epoch epoch, Revision highest, bool replaces = false)
    {
        var argument = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(argument, highest.Value);
        return new RestoreStep(replaces ? RestoreAction.Replace : RestoreAction.Begin, epoch, argument);
    }

    /// <summary>Creates a step that aborts the restore only if it has not begun in the bucket. Below feature level 10, it always does.</summary>
    public static RestoreStep AbortUnlessBegun(Epoch epoch) => new(RestoreAction.Abort, epoch, new byte[1]);

    public static bool IsStep(Transaction transaction) => transaction.Operations is [{ Value.Length: >= sizeof(ulong) } head, _] && head.Key == HeadKey;

    /// <summary>Whether a transaction is a step that adds no records, and must therefore also work while memory or disk space is short.</summary>
    public static bool Ends(Transaction transaction) =>
        IsStep(transaction) && (RestoreAction)transaction.Operations[0].Flags is RestoreAction.Finish or RestoreAction.Abort or RestoreAction.Replace;

    /// <summary>Decodes a transaction for which <see cref="IsStep"/> holds.</summary>
    public static RestoreStep Of(Transaction transaction)
    {
        var (head, tail) = (transaction.Operations[0], transaction.Operations[1].Value);
        var argument = head.Value.Length == sizeof(ulong) ? tail : (byte[])[.. head.Value.Span[sizeof(ulong)..], .. tail.Span];
        return new RestoreStep((RestoreAction)head.Flags, new Epoch(BinaryPrimitives.ReadUInt64LittleEndian(head.Value.Span)), argument);
    }

    /// <summary>Encodes an outcome. All but <see cref="RestoreOutcome.Done"/> are reported as the number of a failed guard.</summary>
    public static WriteResult ToResult(RestoreOutcome outcome, Revision revision) => outcome == RestoreOutcome.Done
        ? new WriteResult(WriteStatus.Applied, revision)
        : new WriteResult(WriteStatus.PreconditionFailed, revision) { FailedGuard = (int)outcome };

    /// <summary>Returns the outcome in a result, or null if the bucket has not evaluated the step.</summary>
    public static RestoreOutcome? OutcomeOf(WriteResult result) => result.Status switch
    {
        WriteStatus.Applied => RestoreOutcome.Done,
        WriteStatus.PreconditionFailed => (RestoreOutcome?)result.FailedGuard,
        _ => null,
    };

    public Transaction ToTransaction()
    {
        var split = Math.Max(0, Argument.Length - MaxTailBytes);
        var head = new byte[sizeof(ulong) + split];
        BinaryPrimitives.WriteUInt64LittleEndian(head, Epoch.Value);
        Argument.Span[..split].CopyTo(head.AsSpan(sizeof(ulong)));
        return new Transaction([], [Operation.Put(HeadKey, head, flags: (uint)Action), Operation.Put(TailKey, Argument[split..])], StoreLimits.MaxValueBytes);
    }
}
