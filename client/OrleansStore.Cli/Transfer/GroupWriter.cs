namespace OrleansStore.Cli.Transfer;

/// <summary>Writes documents that exchange their unique values, so that their collection takes all of them or none.</summary>
/// <param name="target">The keyspace.</param>
internal sealed class GroupWriter(ImportTarget target)
{
    // One write may gain only a limited number of unique values, and a document can have several.
    private const int MaxTransactionLines = 16;

    /// <returns>The outcome of all lines, or the refusal of one of them.</returns>
    /// <exception cref="StoreException">The store has failed.</exception>
    public async Task<(ImportOutcome Outcome, StoreException? Refusal)> WriteAsync(List<ImportLine> lines, CancellationToken cancellationToken)
    {
        try
        {
            if (lines is [var only])
            {
                return (await target.WriteAloneAsync(only.Record, target.PutOf(only.Record), cancellationToken), null);
            }

            await (lines.Count <= MaxTransactionLines && lines.Sum(static line => line.Record.Value.Length) <= StoreLimits.DefaultMaxValueBytes
                ? CommitAsync([.. lines.Select(line => target.PutOf(line.Record))], cancellationToken)
                : ExchangeAsync(lines, cancellationToken));
            return (ImportOutcome.Written, null);
        }
        catch (StoreException refusal) when (ImportTarget.IsRefusal(refusal))
        {
            return (ImportOutcome.Refused, refusal);
        }
    }

    /// <summary>Returns whether the store already has the value of a line, as after an earlier import of the same file.</summary>
    public async Task<bool> IsStoredAsync(ImportLine line, CancellationToken cancellationToken)
    {
        try
        {
            return await target.Store.GetAsync(line.Record.Key, cancellationToken: cancellationToken) is { } stored
                && stored.Value.Span.SequenceEqual(line.Record.Value.Span);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Forbidden)
        {
            return false;
        }
    }

    /// <summary>Writes a cycle that no transaction can hold. Each line waits for the next, and the last for the first, which is deleted meanwhile.</summary>
    /// <remarks>A refusal undoes the steps. After an interruption, only that one document is missing, and a repeated import writes it.</remarks>
    private async Task ExchangeAsync(List<ImportLine> lines, CancellationToken cancellationToken)
    {
        Stack<Operation> undo = [];
        try
        {
            await ChangeAsync(Operation.Delete(lines[0].Record.Key));
            foreach (var line in Enumerable.Reverse(lines))
            {
                await ChangeAsync(target.PutOf(line.Record));
            }
        }
        catch (StoreException refusal) when (ImportTarget.IsRefusal(refusal))
        {
            while (undo.TryPop(out var step))
            {
                await CommitAsync([step], CancellationToken.None);
            }

            throw;
        }

        async Task ChangeAsync(Operation change)
        {
            var former = await target.Store.GetAsync(change.Key, cancellationToken: cancellationToken);
            await CommitAsync([change], cancellationToken);
            undo.Push(former is null ? Operation.Delete(change.Key) : target.PutOf(TransferRecord.Of(former)));
        }
    }

    private async Task CommitAsync(Operation[] steps, CancellationToken cancellationToken)
    {
        var outcome = await target.Store.CommitAsync(new Transaction([], [.. steps], StoreLimits.MaxValueBytes), cancellationToken: cancellationToken);
        outcome.ThrowIfNotApplied();
    }
}
