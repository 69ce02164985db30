namespace OrleansStore.Cli.Transfer;

/// <summary>Why an import ended early.</summary>
/// <param name="Line">The line at which it ended, from 1.</param>
/// <param name="Key">The key of that line; null if it has none.</param>
/// <param name="Error">The cause.</param>
internal sealed record ImportFailure(long Line, StoreKey? Key, Exception Error)
{
    /// <summary>Whether this one record is at fault: it would fail again, and the import can continue after it.</summary>
    public bool IsRecordAtFault { get; init; }
}
