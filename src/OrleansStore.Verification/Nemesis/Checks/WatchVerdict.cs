namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>What the watches of a run came to. Immutable.</summary>
/// <param name="Watches">How many there were.</param>
/// <param name="Changes">How many changes they were told of, all together.</param>
/// <param name="Violations">What was missed, told twice, out of order or wrong, one sentence each; at most <see cref="HistoryVerdict.MaxSentences"/>.</param>
public sealed record WatchVerdict(int Watches, long Changes, IReadOnlyList<string> Violations)
{
    /// <summary>Why nobody watched; null where somebody did.</summary>
    public string? LeftOut { get; init; }

    /// <summary>The events after which watches had to end with the reason, in words; null if that was not checked.</summary>
    internal string? EndsChecked { get; init; }

    /// <summary>Of a run without watches.</summary>
    public static WatchVerdict None { get; } = new(0, 0, []);
}
