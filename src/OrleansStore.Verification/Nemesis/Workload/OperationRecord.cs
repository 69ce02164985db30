namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>One operation of the workload in 64 bytes: millions of them stay in memory until they are checked.</summary>
internal struct OperationRecord
{
    /// <summary>When it was sent, in ticks from the beginning of the run.</summary>
    public long Begin;

    /// <summary>When it ended, in ticks. For <see cref="WorkStatus.Unknown"/>, when the client stopped waiting.</summary>
    public long End;

    /// <summary>The revision in the response, or the record's revision for a read. 0 if none was returned.</summary>
    public ulong Revision;

    /// <summary>For <see cref="WorkKind.SwapRevision"/>, the expected revision.</summary>
    public ulong ExpectedRevision;

    /// <summary>The key; for two keys the first.</summary>
    public int Key;

    /// <summary>The second key of <see cref="WorkKind.PutPair"/> and <see cref="WorkKind.Move"/>.</summary>
    public int OtherKey;

    /// <summary>The number of the value that is put under the first key, or was read; see <see cref="WorkValue"/>.</summary>
    public int Value;

    /// <summary>The number of the value that is put under the second key.</summary>
    public int OtherValue;

    /// <summary>For <see cref="WorkKind.SwapValue"/> and <see cref="WorkKind.Move"/>, the number of the expected value.</summary>
    public int ExpectedValue;

    /// <summary>The number of the client that sent it.</summary>
    public ushort Client;

    /// <summary>The kind of operation.</summary>
    public WorkKind Kind;

    /// <summary>How it ended.</summary>
    public WorkStatus Status;

    /// <summary>The outcome of the first change, or 0 if unknown.</summary>
    public OperationOutcome Outcome;

    /// <summary>The outcome of the second change, or 0 if unknown.</summary>
    public OperationOutcome OtherOutcome;

    /// <summary>The <see cref="ErrorCode"/> if the operation failed or its outcome is unknown. Otherwise 0.</summary>
    public byte Error;

    /// <summary>Whether the store returned a definite result.</summary>
    public readonly bool IsAnswered => Status is not (WorkStatus.Unknown or WorkStatus.Failed);

    public readonly TimeSpan BeginTime => TimeSpan.FromTicks(Begin);

    public readonly TimeSpan EndTime => TimeSpan.FromTicks(End);
}
