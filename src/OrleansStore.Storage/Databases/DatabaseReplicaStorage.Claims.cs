namespace OrleansStore.Storage.Databases;

/// <content>Tracks which writers hold the claim, and applies the outcomes of flushes.</content>
public sealed partial class DatabaseReplicaStorage
{
    bool IClaimHolder.IsWaiting
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count > 0;
            }
        }
    }

    bool IClaimHolder.HasConfirmed => _log.LastConfirmed is not null;

    async ValueTask<string?> IClaimHolder.FindForgottenAsync(bool isForClaim, CancellationToken cancellationToken) =>
        _log.LastConfirmed is { } confirmed
            && DatabaseLog.HasForgotten(confirmed, await _environment.Database.FindFlushAsync(confirmed.Writer.Bucket, isForClaim, cancellationToken))
            ? _log.DescribeForgotten(confirmed)
            : null;

    void IClaimHolder.OnForgotten(StoreException reason) => _log.Poison(reason);

    async ValueTask IClaimHolder.OnRenewedAsync(ClaimTerm term, CancellationToken cancellationToken)
    {
        var superseded = await _environment.Database.FindSupersededAsync(term.Id, cancellationToken);
        if (superseded.Count == 0)
        {
            return;
        }

        // 1. Stop them here. 2. Release their holds, so that the newer writers may start.
        foreach (var key in superseded)
        {
            Fence(key);
        }

        await _environment.Database.ReleaseHoldsAsync(term.Id, superseded, cancellationToken);
    }

    async ValueTask IClaimHolder.OnRetakenAsync(ClaimTerm term, CancellationToken cancellationToken)
    {
        DatabaseReplicaLog[] open;
        lock (_gate)
        {
            open = [.. _writers.Values.Where(writer => writer.IsOpen)];
        }

        var kept = (await _environment.Database.RetakeHoldsAsync(term.Id, [.. open.Select(writer => writer.Key)], cancellationToken)).ToHashSet();
        foreach (var writer in open)
        {
            if (kept.Contains(writer.Key))
            {
                writer.MoveTo(term);
            }
            else
            {
                Fence(writer.Key);
            }
        }

        // A process that has written nothing has no flush to look for. But a copy that lacks its exclusive claim is older than its start.
        if (_environment.Options.IsExclusive && _log.LastConfirmed is null && await _home.FindDoubtAsync() is { } suspicion)
        {
            _log.Poison(new StoreException(ErrorCode.DataOutdated, $"{_home.Name} was rolled back to a time before this process started, and {suspicion}."));
        }
    }

    async ValueTask IClaimHolder.PollAsync(ClaimTerm term, CancellationToken cancellationToken)
    {
        Dictionary<BucketId, DatabaseReplicaLog> waiting;
        lock (_gate)
        {
            foreach (var writer in _waiting.Values.Where(writer => !writer.IsOpen).ToArray())
            {
                _waiting.Remove(writer.Bucket);
            }

            waiting = new Dictionary<BucketId, DatabaseReplicaLog>(_waiting);
        }

        if (waiting.Count == 0)
        {
            return;
        }

        foreach (var bucket in await _environment.Database.FindFreeAsync(term.Id, waiting.Keys, cancellationToken))
        {
            lock (_gate)
            {
                // The result applies only to the writers that were waiting when the query was sent. A writer opened since then may be waiting for another
                // holder.
                if (_waiting.GetValueOrDefault(bucket) == waiting[bucket])
                {
                    _waiting.Remove(bucket);
                    waiting[bucket].BecomeAlone(_environment.Now);
                }
            }
        }
    }

    void IFlushObserver.OnDurable(BucketChange change)
    {
        if (change.RemovesBucket)
        {
            _snapshots.Forget(change.Writer.Bucket);
        }

        lock (_gate)
        {
            var bucket = change.Writer.Bucket;
            var before = change.RemovesBucket ? default : _summaries.GetValueOrDefault(bucket);
            var replica = new StoredReplica(
                change.Writer,
                change.HardState ?? before.HardState,
                change.CompactedTo ?? before.CompactedTo,
                change.LastIndex,
                change.DueTime ?? before.DueTime,
                Snapshot: null);
            Take(replica);
        }
    }

    void IFlushObserver.OnFenced(ReplicaWriter writer)
    {
        lock (_gate)
        {
            // There is no need to notify the engine here, because the failed appends do that.
            Find(writer)?.End(Superseded(writer));
        }
    }

    private void Fence(ReplicaWriter key)
    {
        bool hasEnded;
        lock (_gate)
        {
            hasEnded = Find(key)?.End(Superseded(key)) == true;
            _waiting.Remove(key.Bucket);
        }

        if (hasEnded)
        {
            _completions.OnFenced(key.Bucket, key.Epoch);
        }
    }

    // Called under the lock.
    private DatabaseReplicaLog? Find(ReplicaWriter key) => _writers.TryGetValue(key.Bucket, out var writer) && writer.Key == key ? writer : null;

    private static StoreException Superseded(ReplicaWriter key) =>
        new(ErrorCode.WriterFenced, $"A newer writer of bucket {key.Bucket} was opened, so writer {key.Epoch} can no longer write.");
}
