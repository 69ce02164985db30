using OrleansStore.Client.Interceptors;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Transactions;

/// <summary>Runs the rounds of a transaction that reads, computes and writes.</summary>
/// <remarks>
/// At most one round takes effect, because no round starts before the previous one is decided. A failed guard is final for its id, and an unknown outcome is
/// settled first.
/// </remarks>
/// <typeparam name="T">The type of the result.</typeparam>
internal sealed class TransactLoop<T>(IStore view, Func<StoreTransaction, ValueTask<T>> work, CallOptions? options)
{
    // The first backoff after a conflict. It grows with each round and is randomized, so that conflicting callers spread out.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(1);
    private const int MaxPauses = 50;

    private readonly RoundsDeadline _deadline = new(options?.Timeout, "The transaction timed out before it could commit. Nothing was written.");

    // A round may reach into several namespaces, so it adds their prefixes itself.
    private readonly IStore _store = Interceptor.LeaveNamespaces(view);
    private readonly StorePlace _place = StorePlace.Of(view);

    // The key of the last guard that failed.
    private RoundKey? _contested;

    // Why the latest commit was rejected, with the guard if one failed.
    private (WriteOutcome.PreconditionFailed Outcome, Guard? Guard)? _rejection;

    /// <exception cref="StoreException">No round was performed, or it is not known whether the last one was.</exception>
    public async ValueTask<T> RunAsync(CancellationToken cancellationToken)
    {
        var reader = new RoundReader(_store, _deadline, options?.Seen, cancellationToken);
        using var turn = new RetryTurn(view, _deadline);
        for (var round = 1; round <= TransactExtensions.MaxRounds; round++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            reader = round == 1 ? reader : reader.Next();

            // The awaits of this loop return to the caller's scheduler, because the callback may use the state of a grain.
            var current = new TransactRound(reader, _place);
            if (await TryRoundAsync(current, cancellationToken).ConfigureAwait(true) is (true, var result))
            {
                return result!;
            }

            foreach (var part in _rejection is null ? [] : current.Parts)
            {
                await part.OnRejectedAsync(_rejection?.Guard, cancellationToken).ConfigureAwait(true);
            }

            await Task.Delay(FirstPause * Math.Min(round, MaxPauses) * (0.5 + Random.Shared.NextDouble()), cancellationToken).ConfigureAwait(true);
            if (_contested is { } key)
            {
                await turn.WaitAsync(key, cancellationToken).ConfigureAwait(true);
            }
        }

        throw new StoreException(
            ErrorCode.Throttled, $"The transaction conflicted with other writes {TransactExtensions.MaxRounds} times in a row. Nothing was written.",
            isTransient: true);
    }

    private static bool AreEqual(Guard? left, Guard? right) => left is not null && right is not null
        && (left.Kind, left.Keyspace, left.Key, left.Field, left.Number) == (right.Kind, right.Keyspace, right.Key, right.Field, right.Number)
        && left.Operator == right.Operator && left.Revisions.AsSpan().SequenceEqual(right.Revisions.AsSpan())
        && left.Value.Span.SequenceEqual(right.Value.Span);

    private async ValueTask<(bool IsPerformed, T? Result)> TryRoundAsync(TransactRound round, CancellationToken cancellationToken)
    {
        T result;
        try
        {
            result = await work(new StoreTransaction(round, view, _place.Namespace, keyspace: null)).ConfigureAwait(false);
            round.ThrowIfWriteIsDropped();
        }
        catch (Exception failure)
        {
            // The function may have failed on inconsistent reads, some from before another transaction and some from after it.
            // Only a cancellation and an outage depend on no read, and they would stop a validation too.
            var reads = round.End(isAbandoned: true);
            var isInterrupted = (failure is OperationCanceledException && cancellationToken.IsCancellationRequested)
                || (failure is StoreException { IsTransient: true } && round.IsFailureOfRead(failure));
            if (!isInterrupted && !await AreUnchangedAsync(round, reads, failure, cancellationToken).ConfigureAwait(false))
            {
                return (false, default);
            }

            throw;
        }

        (var earlier, _rejection) = (_rejection?.Guard, null);
        var isPerformed = await TryFinishAsync(round, cancellationToken).ConfigureAwait(false);
        await ThrowIfRejectionIsFinalAsync(round, earlier, cancellationToken).ConfigureAwait(false);
        return (isPerformed, result);
    }

    private async ValueTask<bool> TryFinishAsync(TransactRound round, CancellationToken cancellationToken)
    {
        try
        {
            return await TryEndAsync(round, round.End(isAbandoned: false), round.FirstChangedFile, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreException e) when (e.Code == ErrorCode.LeaseEnded && round.HasOnlyKeptLeases())
        {
            // An updated record ends with its lease, so the next round finds it missing.
            return false;
        }
        catch (StoreException e) when (e.Code == ErrorCode.FileChanged || (e.Code == ErrorCode.NotFound && round.HasSeenAllSources()))
        {
            // The store reads the files of a step before it checks the guards, so a conflict can also take this form.
            return false;
        }
        catch (StoreException e) when (round.Parts.Any(part => part.IsConflict(e)))
        {
            return false;
        }
        catch (Exception refusal) when (refusal is ArgumentException or StoreException { IsTransient: false, Code: not ErrorCode.OutcomeUnknown })
        {
            // Nothing was written, and current records may lead the function to other writes.
            if (await AreUnchangedAsync(round, round.End(isAbandoned: true, checksSingleRead: true), refusal, cancellationToken).ConfigureAwait(false))
            {
                if (refusal is StoreException error && round.Parts.Select(part => part.Explain(error)).OfType<Exception>().FirstOrDefault() is { } explained)
                {
                    throw explained;
                }

                throw;
            }

            return false;
        }
    }

    private async ValueTask ThrowIfRejectionIsFinalAsync(TransactRound round, Guard? earlier, CancellationToken cancellationToken)
    {
        // A function may build its guard from a read outside the round, so only the same guard that fails again is no conflict.
        if (_rejection is var (outcome, guard) && (outcome.Reason == ErrorCode.OutOfRange || (AreEqual(guard, earlier) && round.HasAdded(guard!))))
        {
            // The index of a guard would count those of the reads, which the caller does not know.
            var named = guard is null ? outcome : new WriteOutcome.PreconditionFailed(outcome.RequestId, failedGuard: null) { Key = guard.Key };
            var failure = (named.Key is { } key ? named with { Key = _place.Localize(key) } : named).ToException();
            if (await AreUnchangedAsync(round, round.End(isAbandoned: true, checksSingleRead: true), failure, cancellationToken).ConfigureAwait(false))
            {
                throw failure;
            }
        }
    }

    private ValueTask<bool> TryEndAsync(TransactRound round, Transaction? transaction, string? changedFile, CancellationToken cancellationToken) =>
        transaction is null ? round.IsOnlyReadCurrentAsync() : TryCommitAsync(transaction, changedFile, cancellationToken);

    private async ValueTask<bool> AreUnchangedAsync(TransactRound round, Transaction? reads, Exception failure, CancellationToken cancellationToken)
    {
        try
        {
            return await TryEndAsync(round, reads, changedFile: null, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreException refusal) when (failure is StoreException { IsTransient: false } first && first.Code == refusal.Code)
        {
            // The store refuses this caller whatever it has read, for example because its lock is lost.
            return true;
        }
        catch (StoreException refusal)
        {
            throw new StoreException(
                refusal.Code == ErrorCode.OutcomeUnknown ? ErrorCode.Unavailable : refusal.Code,
                $"The transaction's function failed, and the store could not confirm that its reads were consistent. Nothing was written. {refusal.Message}",
                refusal.IsTransient || refusal.Code == ErrorCode.OutcomeUnknown,
                failure);
        }
    }

    /// <returns>False if the round has changed nothing and never will.</returns>
    private async ValueTask<bool> TryCommitAsync(Transaction transaction, string? changedFile, CancellationToken cancellationToken)
    {
        var write = new WriteOptions { Timeout = _deadline.Remaining(), Seen = options?.Seen, OmitRevision = true };
        WriteOutcome outcome;
        try
        {
            outcome = await _store.CommitAsync(transaction, write, cancellationToken).ConfigureAwait(false);
        }
        catch (OutcomeUnknownException unknown)
        {
            _rejection = null;
            return await SettleAsync(transaction, changedFile, unknown, cancellationToken).ConfigureAwait(false);
        }

        _rejection = outcome is WriteOutcome.PreconditionFailed failed ? (failed, transaction.Guards.ElementAtOrDefault(failed.FailedGuard ?? -1)) : null;
        if (_rejection?.Guard is { } guard)
        {
            _contested = new RoundKey(guard.Keyspace, _place.Localize(guard.Key));
        }

        return outcome is WriteOutcome.Applied;
    }

    private async ValueTask<bool> SettleAsync(
        Transaction transaction, string? changedFile, OutcomeUnknownException unknown, CancellationToken cancellationToken)
    {
        // The outcome query gets its own timeout, because the transaction's is usually used up.
        var (key, keyspace) = transaction.Operations is [var first, ..]
            ? (first.Key, first.Keyspace)
            : (transaction.Guards[0].Key, transaction.Guards[0].Keyspace);

        // The name of a file is in the bucket of the key that equals its path.
        key = key.Namespace.BelongsToFiles ? StoreKey.FromText(changedFile ?? key.GetText()) : key;
        var query = new OutcomeOptions { Timeout = options?.Timeout, Keyspace = keyspace, Seen = options?.Seen };
        return await unknown.WithKey(_place.Localize(key)).SettleAsync(_store, key, query, cancellationToken).ConfigureAwait(false) is not null;
    }
}
