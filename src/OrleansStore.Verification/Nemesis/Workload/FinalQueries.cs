namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Runs the final queries of a run, and separates wrong responses from missing ones.</summary>
internal sealed class FinalQueries
{
    /// <summary>The number of consecutive unanswered queries after which the rest are skipped, because each costs a full call timeout.</summary>
    public const int MaxInARow = 3;

    /// <summary>The maximum number of concurrent queries.</summary>
    public const int AtATime = 16;

    private readonly List<string> _violations = [];
    private readonly List<string> _unanswered = [];

    /// <summary>One sentence for each wrong response.</summary>
    public IReadOnlyList<string> Violations => _violations;

    /// <summary>One sentence for each kind of query that went unanswered.</summary>
    public IReadOnlyList<string> Unanswered => _unanswered;

    /// <summary>Runs the same query for several items.</summary>
    /// <param name="expected">The expected condition, for messages.</param>
    /// <param name="things">The items to check.</param>
    /// <param name="ask">Checks one item. Returns a description of the violation, or null if there is none.</param>
    public async Task QueryAsync<T>(string expected, IEnumerable<T> things, Func<T, Task<string?>> ask)
    {
        var (unanswered, inARow, reason) = (0, 0, "");
        await Parallel.ForEachAsync(things, new ParallelOptions { MaxDegreeOfParallelism = AtATime }, async (thing, _) =>
        {
            if (Volatile.Read(ref inARow) >= MaxInARow)
            {
                Interlocked.Increment(ref unanswered);
                return;
            }

            try
            {
                var violation = await ask(thing).ConfigureAwait(false);
                Volatile.Write(ref inARow, 0);
                if (violation is not null)
                {
                    lock (_violations)
                    {
                        _violations.Add(violation);
                    }
                }
            }
            catch (StoreException refusal)
            {
                Interlocked.Increment(ref unanswered);
                Interlocked.Increment(ref inARow);
                Volatile.Write(ref reason, $"{refusal.Code}, {refusal.Message}");
            }
        }).ConfigureAwait(false);
        if (unanswered > 0)
        {
            _unanswered.Add($"At the end, {unanswered} queries to check that {expected} had no answer: {reason}");
        }
    }
}
