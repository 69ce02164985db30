namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>The result of checking the lock, lease and account-transfer workloads of a run. Immutable.</summary>
/// <param name="Locks">How often a lock was held.</param>
/// <param name="Leases">How many leases there were.</param>
/// <param name="Violations">One sentence for each violation by a lock, lease or transaction, at most <see cref="HistoryVerdict.MaxSentences"/>.</param>
public sealed record HolderVerdict(int Locks, int Leases, IReadOnlyList<string> Violations)
{
    /// <summary>How often money was moved between accounts of two buckets.</summary>
    public int Transfers { get; init; }

    /// <summary>How often all accounts were read in one transaction.</summary>
    public int Sums { get; init; }

    /// <summary>The reason these workloads were skipped, or null if they ran.</summary>
    public string? LeftOut { get; init; }

    /// <summary>The verdict of a run without these workloads.</summary>
    public static HolderVerdict None { get; } = new(0, 0, []);
}
