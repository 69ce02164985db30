using OrleansStore.Contract;

namespace OrleansStore.Client;

/// <summary>The state of a long operation, such as a backup, at one moment. Immutable.</summary>
public sealed class StoreOperation
{
    internal StoreOperation(OperationAnswer answer) => Answer = answer;

    /// <summary>The id under which the process that runs it knows it.</summary>
    public string Id => Answer.Id;

    /// <summary><c>backup</c>, <c>verify</c>, <c>prune</c>, <c>upkeep</c>, <c>delete</c>, <c>restore</c> or <c>rescue</c>.</summary>
    public string Kind => Answer.Kind;

    /// <summary>The id of the backup that it reads or writes; null if there is none yet.</summary>
    public string? Backup => Answer.Backup;

    /// <summary>The time at which it began.</summary>
    public DateTimeOffset Started => DateTimeOffset.FromUnixTimeMilliseconds(Answer.Started.UnixMilliseconds);

    /// <summary>The time at which it ended; null while it runs.</summary>
    public DateTimeOffset? Ended => Answer.Ended is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds) : null;

    /// <summary>The step that it is in, such as <c>copying</c>, or in which it failed.</summary>
    public string? Step => Answer.Step;

    /// <summary>The failure of a call to the backup target that it is repeating; null if there is none.</summary>
    public string? Retrying => Answer.Retrying;

    /// <summary>The number of records that the step has processed.</summary>
    public long Records => Answer.Records;

    /// <summary>The number of records that the step will process; null if it is unknown.</summary>
    public long? TotalRecords => Answer.TotalRecords;

    /// <summary>Its results and warnings, as sentences.</summary>
    public IReadOnlyList<string> Notes => Answer.Notes;

    /// <summary>The reason why it failed; null unless it did.</summary>
    public StoreException? Error =>
        Answer.Error is { } error ? new StoreException(WireNames.ParseErrorCode(error.Code) ?? ErrorCode.StorageFailed, error.Message) : null;

    internal OperationAnswer Answer { get; }
}
