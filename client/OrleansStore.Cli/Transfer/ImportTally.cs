namespace OrleansStore.Cli.Transfer;

/// <summary>The result of an import.</summary>
/// <param name="Records">How many records were read from the file, including skipped ones.</param>
/// <param name="Outcomes">The number of records for each <see cref="ImportOutcome"/>.</param>
/// <param name="ValueBytes">How many bytes the values have that were written.</param>
/// <param name="DoneLines">How many lines at the start of the file are all done.</param>
/// <param name="Failure">Why it ended early; null if it did not.</param>
internal sealed record ImportTally(long Records, IReadOnlyList<long> Outcomes, long ValueBytes, long DoneLines, ImportFailure? Failure)
{
    /// <summary>Whether every record that was read is accounted for.</summary>
    public bool IsComplete => Failure is null && Records == Outcomes.Sum();

    public long this[ImportOutcome outcome] => Outcomes[(int)outcome];
}
