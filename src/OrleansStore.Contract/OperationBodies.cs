namespace OrleansStore.Contract;

/// <summary>A long operation. Only the process that started it knows it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Kind"><c>backup</c>, <c>verify</c>, <c>prune</c>, <c>upkeep</c>, <c>delete</c>, <c>restore</c>, <c>restore-abort</c> or <c>rescue</c>.</param>
/// <param name="State"><c>running</c>, <c>succeeded</c> or <c>failed</c>.</param>
/// <param name="Started">When it began.</param>
/// <param name="Records">The number of records that its current step has processed.</param>
/// <param name="Notes">Its results and warnings, as sentences.</param>
/// <param name="Target">The name of its target.</param>
/// <param name="Backup">The id of the backup that it reads or writes.</param>
/// <param name="Ended">When it ended.</param>
/// <param name="Step">The step that it is in, or in which it failed.</param>
/// <param name="TotalRecords">The number of records that the step will process.</param>
/// <param name="Error">The reason why it failed.</param>
/// <param name="Scheduled">True if a schedule has started it.</param>
/// <param name="Retrying">The failure of a call to the target that it is repeating.</param>
internal sealed record OperationAnswer(
    string Id, string Kind, string State, WallTime Started, long Records, IReadOnlyList<string> Notes, string? Target = null, string? Backup = null,
    WallTime? Ended = null, string? Step = null, long? TotalRecords = null, OperationErrorEntry? Error = null, bool? Scheduled = null,
    string? Retrying = null)
{
    public const string Running = "running";
    public const string Succeeded = "succeeded";
    public const string Failed = "failed";
}

/// <summary>The failure of an operation.</summary>
/// <param name="Code">The code that a problem would have.</param>
/// <param name="Message">The explanation.</param>
internal sealed record OperationErrorEntry(string Code, string Message);

/// <summary>The running and recent operations of the process that answers.</summary>
/// <param name="Operations">At most 100 operations, newest first.</param>
internal sealed record OperationsAnswer(IReadOnlyList<OperationAnswer> Operations);
