namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Performs a read-only transaction over several buckets without locks or log writes.</summary>
/// <remarks>
/// <para>All buckets are read concurrently, and then asked whether any of the records has changed since. If none has, all values were current at an instant
/// between the two rounds. Changed records are read and validated again.</para>
/// <para>Both rounds wait for prepared transactions that change the records. So the read sees all changes of a transaction or none: a bucket that had not
/// applied it in the first round reports the change in the second.</para>
/// </remarks>
/// <param name="split">The transaction.</param>
/// <param name="ask">Asks the bucket of a share, with the revision of its last answer.</param>
internal sealed class InstantRead(SplitTransaction split, Func<TransactionShare, Revision?, ValueTask<WriteResult>> ask)
{
    /// <summary>After this many rounds with changes, the caller falls back to locks.</summary>
    public const int MaxRounds = 5;

    /// <summary>Performs the read.</summary>
    /// <param name="seen">
    /// The answers of nearby replicas, which may be stale, or null for each share without one. They replace the first round, so all must have arrived.
    /// </param>
    /// <returns>The result; null if the records kept changing.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public async ValueTask<WriteResult?> RunAsync(WriteResult?[] seen)
    {
        for (var round = 0; round < MaxRounds; round++)
        {
            var answers = await Task.WhenAll(split.Shares.Select((share, i) => ask(share, seen[i]?.Revision).AsTask()));
            if (FindRefusal(answers) is >= 0 and var refused)
            {
                // A guard that fails in one bucket decides the result, whatever the other buckets hold.
                return split.Explain(refused, answers[refused]);
            }

            var isTouched = false;
            for (var i = 0; i < answers.Length; i++)
            {
                if (seen[i]?.Revision != answers[i].Revision)
                {
                    (seen[i], isTouched) = (answers[i], true);
                }
            }

            if (!isTouched)
            {
                return split.Merge(seen!);
            }
        }

        return null;
    }

    /// <summary>Finds the share whose failure is reported, preferring a final failure to a transient one.</summary>
    private static int FindRefusal(WriteResult[] answers)
    {
        var final = Array.FindIndex(answers, static answer => answer.Status is not (WriteStatus.Applied or WriteStatus.Throttled or WriteStatus.Unavailable));
        return final >= 0 ? final : Array.FindIndex(answers, static answer => answer.Status != WriteStatus.Applied);
    }
}
