using OrleansStore.Buckets.Restores;
using OrleansStore.Contract.Jobs;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Restores;

/// <summary>Sends the steps of a restore to the buckets of one keyspace, and repeats them through elections and overload. Safe for concurrent use.</summary>
/// <param name="router">The router of the keyspace.</param>
/// <param name="mark">The mark of the keyspace.</param>
internal sealed class RestoreChannel(KeyspaceRouter router, RestoreMark mark)
{
    private const int ParallelBuckets = 64;

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    public KeyspaceRouter Router => router;

    public RestoreMark Mark => mark;

    /// <summary>Closes the buckets, unless an earlier attempt has done so.</summary>
    /// <param name="highest">The highest revision of the keyspace in the backup.</param>
    /// <param name="replaces">Whether the buckets delete their records.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// <see cref="RestoreOutcome.Done"/>, <see cref="RestoreOutcome.NotEmpty"/>, or <see cref="RestoreOutcome.Complete"/> if everything is loaded.
    /// </returns>
    public async Task<RestoreOutcome> BeginAsync(Revision highest, bool replaces, CancellationToken cancellationToken)
    {
        var outcome = await SendToAllAsync(RestoreStep.Begin(mark.Epoch, highest, replaces), static each => each != RestoreOutcome.Done, cancellationToken);
        return outcome == RestoreOutcome.NotEmpty ? outcome : Require(outcome);
    }

    /// <summary>Loads records. The caller must not change the batch afterwards, because a delayed attempt may still read it.</summary>
    public async Task LoadAsync(BucketId bucket, RecordBatch batch, CancellationToken cancellationToken)
    {
        Require(await SendAsync(bucket, new RestoreStep(RestoreAction.Load, mark.Epoch, batch.Bytes), cancellationToken));

        // The list of queues is in no backup, because it consists of the store's own records.
        if (batch.Bytes.Span.IndexOf("/@queue/"u8) >= 0)
        {
            var names = RecordBatch.TryRead(batch.Bytes.Span)!.Select(static record => QueueKeys.NameOf(new StoreKey(record.Namespace, record.Key)));
            var queues = names.OfType<string>().Distinct().ToList();
            await FanOut.Narrow.ForEachAsync(queues.Count, i => ListQueueAsync(queues[i], cancellationToken));
        }
    }

    /// <summary>Returns whether a file needs no more loading.</summary>
    public async Task<bool> HasFileAsync(StoreKey name, CancellationToken cancellationToken)
    {
        var outcome = await SendAsync(router.BucketOf(name), new RestoreStep(RestoreAction.FindFile, mark.Epoch, name.Bytes), cancellationToken);
        return outcome != RestoreOutcome.FileMissing && Require(outcome) is RestoreOutcome.Done or RestoreOutcome.Complete;
    }

    /// <summary>Opens the buckets. Call it only when all of them are loaded.</summary>
    public async Task FinishAsync(CancellationToken cancellationToken) => Require(await SendToAllAsync(
        new RestoreStep(RestoreAction.Finish, mark.Epoch), static each => each is not (RestoreOutcome.Done or RestoreOutcome.Complete), cancellationToken));

    /// <summary>Removes the loaded records and opens the buckets. If the restore has deleted some of the former records, the rest go too.</summary>
    /// <returns>False if it is too late, because the buckets have begun to open with all their records.</returns>
    public async Task<bool> TryAbortAsync(CancellationToken cancellationToken)
    {
        var first = new BucketId(0) { Keyspace = mark.Keyspace };
        if (mark.Replaces && await SendAsync(first, RestoreStep.AbortUnlessBegun(mark.Epoch), cancellationToken) == RestoreOutcome.Begun)
        {
            await SendToAllAsync(RestoreStep.Begin(mark.Epoch, Revision.None, replaces: true), static each => each != RestoreOutcome.Done, cancellationToken);
        }

        return RestoreOutcome.Complete
            != await SendToAllAsync(new RestoreStep(RestoreAction.Abort, mark.Epoch), static each => each == RestoreOutcome.Complete, cancellationToken);
    }

    private async Task ListQueueAsync(string name, CancellationToken cancellationToken)
    {
        for (var since = router.Now; !await router.QueueNames.TryRegisterAsync(name);)
        {
            if (router.Now - since > StepTimeout)
            {
                throw new StoreException(ErrorCode.Unavailable, $"The list of queues took no write for {Durations.Format(StepTimeout)}.", isTransient: true);
            }

            await Task.Delay(RetryDelay, router.Time, cancellationToken);
        }
    }

    private RestoreOutcome Require(RestoreOutcome outcome) => outcome switch
    {
        RestoreOutcome.Done or RestoreOutcome.Complete => outcome,
        RestoreOutcome.Aborted => throw new StoreException(
            ErrorCode.PreconditionFailed, $"The restore of the keyspace {mark.Source} was aborted. Run 'ostore restore --abort', and then start it again."),
        RestoreOutcome.FileMissing => throw new StoreException(
            ErrorCode.Unavailable, $"The upload of a file of the keyspace {mark.Source} expired while the store was out of reach.", isTransient: true),
        _ => throw new StoreException(ErrorCode.BadRequest, $"The keyspace {mark.Source} of the backup has a record or revision that no store can have made."),
    };

    /// <summary>Sends a step to bucket 0 and then to the others. So if one process finishes a restore while another aborts it, bucket 0 decides.</summary>
    /// <returns>The first outcome that stops the sending, or else <see cref="RestoreOutcome.Done"/>.</returns>
    private async Task<RestoreOutcome> SendToAllAsync(RestoreStep step, Predicate<RestoreOutcome> stops, CancellationToken cancellationToken)
    {
        var buckets = Enumerable.Range(0, router.Map.BucketCount.Value).Select(number => new BucketId((uint)number) { Keyspace = mark.Keyspace }).ToArray();
        foreach (var group in buckets.Skip(1).Chunk(ParallelBuckets).Prepend([buckets[0]]))
        {
            var outcomes = await Task.WhenAll(group.Select(bucket => SendAsync(bucket, step, cancellationToken)));
            if (Array.FindIndex(outcomes, stops) is >= 0 and var index)
            {
                return outcomes[index];
            }
        }

        return RestoreOutcome.Done;
    }

    private async Task<RestoreOutcome> SendAsync(BucketId bucket, RestoreStep step, CancellationToken cancellationToken)
    {
        var transaction = step.ToTransaction();
        for (var since = router.Now; ;)
        {
            var result = await router.BucketWriter.DeliverAsync(bucket, transaction, cancellationToken);
            switch (RestoreStep.OutcomeOf(result))
            {
                case RestoreOutcome.Repeat:
                    since = router.Now;
                    continue;
                case { } outcome and not RestoreOutcome.Busy:
                    return outcome;
            }

            if (FindFailure(bucket, result.Status, hasTimedOut: router.Now - since > StepTimeout) is { } failure)
            {
                throw failure;
            }

            await Task.Delay(RetryDelay, router.Time, cancellationToken);
        }
    }

    private StoreException? FindFailure(BucketId bucket, WriteStatus status, bool hasTimedOut) => status switch
    {
        _ when !router.Exists => new(ErrorCode.KeyspaceNotFound, $"The keyspace into which {mark.Source} was being restored has been deleted."),

        // A load can outrun the flushes and merges, which then end the shortage.
        WriteStatus.MemoryFull when hasTimedOut => new(ErrorCode.MemoryFull, $"The memory for records is used up, so bucket {bucket} cannot be loaded."),
        WriteStatus.DiskFull => new(ErrorCode.DiskFull, $"The disks are full, so bucket {bucket} cannot be loaded."),
        _ when hasTimedOut => new(ErrorCode.Unavailable, $"Bucket {bucket} took no write for {Durations.Format(StepTimeout)} ({status}).", isTransient: true),
        _ => null,
    };
}
