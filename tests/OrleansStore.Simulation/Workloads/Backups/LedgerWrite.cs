using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads.Backups;

/// <summary>One write of a <see cref="SimBackups"/>. It puts a key of its own, which shows whether a backup holds it.</summary>
/// <param name="Key">Its own key, in the keyspace of the debits.</param>
/// <param name="SentAt">When the client sent it.</param>
internal sealed record LedgerWrite(string Key, TimeSpan SentAt)
{
    /// <summary>The money that it moves from an account in one keyspace to an account in the other; null for a plain put.</summary>
    public (string From, string To, int Amount)? Transfer { get; init; }

    /// <summary>A short-lived keyspace in which it also puts <see cref="Key"/>.</summary>
    public string? AlsoIn { get; init; }

    /// <summary>When the client learned that it was applied; null if it never did.</summary>
    public TimeSpan? AcknowledgedAt { get; set; }

    /// <summary>Whether the client learned that it was not applied.</summary>
    public bool HasFailed { get; set; }

    public Transaction ToTransaction()
    {
        List<Operation> steps = [Operation.Put(StoreKey.FromText(Key), SimMarks.Secret.ToArray())];
        if (Transfer is var (from, to, amount))
        {
            steps.AddRange(Operation.Increment(from, -amount), Operation.Increment(to, amount).In(SimBackups.Credits));
        }

        return new Transaction([], AlsoIn is null ? [.. steps] : [.. steps, steps[0].In(AlsoIn)]);
    }
}
