using OrleansStore.Client.Transactions;

namespace OrleansStore.Client.Typed;

/// <summary>Reads, changes and writes one record, again if another caller has changed it meanwhile.</summary>
/// <remarks>
/// At most one write takes effect, because no round starts before the previous one is decided:
/// (1) A failed precondition changed nothing, and its id can no longer be applied.
/// (2) An unknown write is settled. Either it took effect and the update is done, or it never will.
/// (3) If the write cannot be settled, the update returns an unknown outcome.
/// </remarks>
/// <typeparam name="T">The type of the values.</typeparam>
internal sealed class UpdateLoop<T>(IStore<T> store, IValueSerializer<T> serializer, StoreKey key, CallOptions? options)
{
    private readonly RoundsDeadline _deadline = new(options?.Timeout, "The update timed out before it could write. Nothing was changed.");

    // Writes that got no answer and were then settled as not applied.
    private int _lostWrites;

    public async ValueTask<UpdateOutcome<T>> RunAsync(Func<StoreItem<T>?, Change<T>> change, CancellationToken cancellationToken)
    {
        using var turn = new RetryTurn(store.Store, _deadline);
        for (var round = 0; round < UpdateOutcome<T>.MaxRounds; round++)
        {
            // The awaits of this loop return to the caller's scheduler, because the callback may use the state of a grain.
            var stored = await store.Store.GetAsync(key, ReadOptionsOfRound(), cancellationToken).ConfigureAwait(true);
            var item = serializer.Read(stored);
            var wanted = change(item);
            if (wanted.Kind == default || (wanted.Kind == OperationKind.Delete && item is null))
            {
                return new UpdateOutcome<T>.Unchanged(item);
            }

            if (await TryWriteAsync(stored, item, wanted, cancellationToken).ConfigureAwait(true) is { } outcome)
            {
                return outcome;
            }

            if (_lostWrites == UpdateOutcome<T>.MaxLostWrites)
            {
                throw new StoreException(
                    ErrorCode.Unavailable, $"{_lostWrites} writes of the update timed out. None of them took effect.", isTransient: true);
            }

            await turn.WaitAsync(new RoundKey(null, key), cancellationToken).ConfigureAwait(true);
        }

        throw new StoreException(
            ErrorCode.Throttled, $"The update conflicted with other writes {UpdateOutcome<T>.MaxRounds} times in a row. Nothing was changed.",
                isTransient: true);
    }

    // A session reads nearby by default. A change that writes nothing has no guard that would detect a stale read.
    private ReadOptions ReadOptionsOfRound() => new() { Consistency = ReadConsistency.Linearizable, Timeout = _deadline.Remaining(), Seen = options?.Seen };

    /// <summary>Returns the outcome of the update, or null if this round has changed nothing and never will.</summary>
    private async ValueTask<UpdateOutcome<T>?> TryWriteAsync(StoreItem? stored, StoreItem<T>? item, Change<T> wanted, CancellationToken cancellationToken)
    {
        var metadata = wanted.MetadataFor(item);
        var operation = wanted.Kind == OperationKind.Put
            ? metadata.Put(key, serializer.ToBytes(wanted.Value, stored?.Value), serializer.ContentType)
            : Operation.Delete(key);
        var write = new WriteOptions { Timeout = _deadline.Remaining(), Seen = options?.Seen };
        WriteOutcome outcome;
        try
        {
            outcome = await store.Store.CommitAsync(WriteCondition.Unchanged(item).Guarding(operation), write, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreException e) when (e.Code == ErrorCode.LeaseEnded && !wanted.SetsLease)
        {
            // The record ends with its lease, so the next round finds it missing.
            return null;
        }

        return outcome switch
        {
            WriteOutcome.Applied applied => Applied(wanted, metadata, applied.Revision),
            WriteOutcome.PreconditionFailed => null,
            _ => await SettleAsync(outcome.RequestId, wanted, metadata, cancellationToken).ConfigureAwait(false),
        };
    }

    private async ValueTask<UpdateOutcome<T>?> SettleAsync(RequestId id, Change<T> wanted, RecordMetadata metadata, CancellationToken cancellationToken)
    {
        try
        {
            // The outcome query gets its own timeout, because the unanswered write has usually used up the update's.
            var settled = await store.Store.GetOutcomeAsync(key, id, new OutcomeOptions { Timeout = options?.Timeout }, cancellationToken)
                .ConfigureAwait(false);
            _lostWrites++;
            return settled.Status switch
            {
                OutcomeStatus.Applied => Applied(wanted, metadata, settled.Result!.Revision),
                OutcomeStatus.Rejected or OutcomeStatus.NeverApplied => null,
                _ => new UpdateOutcome<T>.Unknown(id),
            };
        }
        catch (Exception e) when (e is StoreException or ObjectDisposedException)
        {
            return new UpdateOutcome<T>.Unknown(id);
        }
    }

    private UpdateOutcome<T>.Applied Applied(Change<T> wanted, RecordMetadata metadata, Revision revision)
    {
        var written = wanted.Kind == OperationKind.Put
            ? new StoreItem<T>(key, revision, wanted.Value) { ExpiresAt = metadata.ExpiresAt, Lease = metadata.Lease, Flags = metadata.Flags }
            : null;
        return new UpdateOutcome<T>.Applied(written, revision);
    }
}
