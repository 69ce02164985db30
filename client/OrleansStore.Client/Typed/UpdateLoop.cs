using OrleansStore.Client.Transactions;

namespace OrleansStore.Client.Typed;

/// <summary>Reads, changes and writes one record, again if another caller has changed it meanwhile.</summary>
/// <remarks>
/// At most one write takes effect, because no round starts before the previous one is decided:
/// (1) A failed precondition changed nothing, and its id can no longer be applied.
/// (2) An unknown write is settled. Either it took effect and the update is done, or it never will.
/// (3) If the write cannot be settled, the update throws.
/// </remarks>
/// <typeparam name="T">The type of the values.</typeparam>
internal sealed class UpdateLoop<T>(IStore store, IValueSerializer<T> serializer, StoreKey key, CallOptions? options)
{
    /// <summary>The limit on writes that got no response and were then settled as never applied. These indicate a failing store, not contention.</summary>
    public const int MaxLostWrites = 3;

    private readonly RoundsDeadline _deadline = new(options?.Timeout, "The update timed out before it could write. Nothing was changed.");

    // Writes that got no answer and were then settled as not applied.
    private int _lostWrites;

    public async ValueTask<StoreItem<T>?> RunAsync(Func<StoreItem<T>?, Change<T>> change, CancellationToken cancellationToken)
    {
        using var turn = new RetryTurn(store, _deadline);
        for (var round = 0; round < TransactExtensions.MaxRounds; round++)
        {
            // The awaits of this loop return to the caller's scheduler, because the callback may use the state of a grain.
            var stored = await store.GetAsync(key, ReadOptionsOfRound(), cancellationToken).ConfigureAwait(true);
            var item = serializer.Read(stored);
            var wanted = change(item);
            if (wanted.Kind == default || (wanted.Kind == OperationKind.Delete && item is null))
            {
                return item;
            }

            var metadata = wanted.MetadataFor(item);
            var isPut = wanted.Kind == OperationKind.Put;
            var operation = isPut ? metadata.Put(key, serializer.ToBytes(wanted.Value, stored?.Value), serializer.ContentType) : Operation.Delete(key);
            if (await TryWriteAsync(WriteCondition.Unchanged(item).Guarding(operation), wanted, cancellationToken).ConfigureAwait(true) is { } revision)
            {
                return isPut ? new(key, revision, wanted.Value) { ExpiresAt = metadata.ExpiresAt, Lease = metadata.Lease, Flags = metadata.Flags } : null;
            }

            if (_lostWrites == MaxLostWrites)
            {
                throw new StoreException(
                    ErrorCode.Unavailable, $"{_lostWrites} writes of the update timed out. None of them took effect.", isTransient: true);
            }

            await turn.WaitAsync(new RoundKey(null, key), cancellationToken).ConfigureAwait(true);
        }

        throw new StoreException(
            ErrorCode.Throttled, $"The update conflicted with other writes {TransactExtensions.MaxRounds} times in a row. Nothing was changed.",
                isTransient: true);
    }

    // A session reads nearby by default. A change that writes nothing has no guard that would detect a stale read.
    private ReadOptions ReadOptionsOfRound() => new() { Consistency = ReadConsistency.Linearizable, Timeout = _deadline.Remaining(), Seen = options?.Seen };

    /// <summary>Returns the revision of the write, or null if this round has changed nothing and never will.</summary>
    private async ValueTask<Revision?> TryWriteAsync(Transaction write, Change<T> wanted, CancellationToken cancellationToken)
    {
        try
        {
            var terms = new WriteOptions { Timeout = _deadline.Remaining(), Seen = options?.Seen };
            return (await store.CommitAsync(write, terms, cancellationToken).ConfigureAwait(false) as WriteOutcome.Applied)?.Revision;
        }
        catch (StoreException e) when (e.Code == ErrorCode.LeaseEnded && !wanted.SetsLease)
        {
            // The record ends with its lease, so the next round finds it missing.
            return null;
        }
        catch (OutcomeUnknownException unknown)
        {
            // The outcome query gets its own timeout, because the unanswered write has usually used up the update's.
            _lostWrites++;
            var query = new OutcomeOptions { Timeout = options?.Timeout, Seen = options?.Seen };
            return (await unknown.WithKey(key).SettleAsync(store, key, query, cancellationToken).ConfigureAwait(false))?.Revision;
        }
    }
}
