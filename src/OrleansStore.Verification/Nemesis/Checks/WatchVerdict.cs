namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>The result of checking the watches of a run. Immutable.</summary>
/// <param name="Watches">How many there were.</param>
/// <param name="Changes">The total number of changes they received.</param>
/// <param name="Violations">One sentence for each missed, duplicated, reordered or incorrect change, at most <see cref="HistoryVerdict.MaxSentences"/>.</param>
public sealed record WatchVerdict(int Watches, long Changes, IReadOnlyList<string> Violations)
{
    /// <summary>The reason the watches were skipped, or null if they ran.</summary>
    public string? LeftOut { get; init; }

    /// <summary>The events after which watches had to end with the reason, in words; null if that was not checked.</summary>
    internal string? EndsChecked { get; init; }

    /// <summary>The verdict of a run without watches.</summary>
    public static WatchVerdict None { get; } = new(0, 0, []);
}
