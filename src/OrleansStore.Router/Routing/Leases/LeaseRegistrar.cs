using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Leases;

/// <summary>Registers buckets with the leases that their writes name. Safe for concurrent use.</summary>
/// <remarks>A write contacts the owning bucket of a lease only if its own bucket does not know the lease yet.</remarks>
internal sealed class LeaseRegistrar(RouterEnvironment environment, KeyspaceRoutes routes)
{
    // The first pause while a registration travels to the bucket of the write. Each further pause is twice as long.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);

    // Once the pauses are this long, the lease may have ended, so the registration is repeated before each attempt.
    private static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether a lease may be the reason for a result, so that <see cref="FollowUpAsync"/> must be called.</summary>
    public static bool NeedsFollowUp(WriteResult result) => result.Status is WriteStatus.LeaseEnded or WriteStatus.NeverApplied;

    /// <summary>Registers the leases that the nearby replica does not know, which saves a distant write the round trips of a refusal.</summary>
    /// <remarks>It reports no failure. The write meets the same one, unless it repeats a request whose result the bucket remembers.</remarks>
    public Task AnticipateAsync(PendingWrite write) => Task.WhenAll(
        LeasesOf(write.Transaction, write.Transaction.AllOperations).Where(lease => routes.BucketOf(lease.Key) != write.Plan.Bucket).Select(async lease =>
        {
            var read = new ReadRequest(LeaseReference.KeyOf(lease), ReadConsistency.Eventual, write.Clock.LastAttempt);
            if (await environment.Caller.PeekAsync(write.Plan, read, write.Context, write.Clock) is { Read.Status: ReadStatus.NotFound })
            {
                await RegisterBucketAsync(lease, write);

                // The reference has left the owning bucket together with the answer, and must reach the leader before the write.
                await Task.Delay(FirstPause, environment.Time);
            }
        }));

    /// <summary>Registers the leases that the bucket does not know and retries the write, or reports that a lease has ended.</summary>
    public async ValueTask<WriteResult> FollowUpAsync(PendingWrite write, WriteTracker tracker, WriteResult result) =>
        result.Status == WriteStatus.LeaseEnded ? await RegisterAndRetryAsync(write, tracker, result)
        : await HasEndedLeaseAsync(write) ? new WriteResult(WriteStatus.LeaseEnded, result.Revision)
        : result;

    /// <summary>Registers the bucket of a write with all leases that the write names.</summary>
    /// <returns>The first failure, which is <see cref="WriteStatus.PreconditionFailed"/> if the lease does not exist; null if there is none.</returns>
    public ValueTask<WriteResult?> RegisterAsync(PendingWrite write) => RegisterAsync(write, write.Transaction.AllOperations);

    /// <summary>Registers the leases of a write. A lease that has ended is no failure if only the branch that the guards do not choose names it.</summary>
    private async ValueTask<WriteResult?> RegisterTakenBranchAsync(PendingWrite write)
    {
        var failure = await RegisterAsync(write);
        if (failure is not { Status: WriteStatus.PreconditionFailed } || !write.Transaction.HasOtherwise)
        {
            return failure;
        }

        var guards = Transaction.CreateShare(write.Transaction.Guards, [], otherwise: default, write.Transaction.UsesRanges);
        var choice = await environment.Caller.CallAsync(write.Plan, new QueryTracker(guards, since: null, environment.Options), write.Context, write.Clock);
        return choice.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed
            ? await RegisterAsync(write, write.Transaction.BranchOf(choice.Status == WriteStatus.Applied))
            : choice;
    }

    private async ValueTask<WriteResult?> RegisterAsync(PendingWrite write, IEnumerable<Operation> steps)
    {
        var results = await Task.WhenAll(LeasesOf(write.Transaction, steps).Select(lease => RegisterBucketAsync(lease, write).AsTask()));
        return Array.Find(results, static result => result.Status != WriteStatus.Applied);
    }

    /// <summary>Whether a write that was never applied names an ended lease. A repeated request then gets the same result as the first.</summary>
    private async ValueTask<bool> HasEndedLeaseAsync(PendingWrite write)
    {
        var reads = await Task.WhenAll(LeasesOf(write.Transaction, write.Transaction.AllOperations).Select(lease => routes.CallOwnerAsync(
            lease.Key, new ReadTracker(lease.Key, ReadConsistency.Linearizable, environment.Options), write.Context, write.Clock).AsTask()));
        return Array.Exists(reads, static read => read.Status == ReadStatus.NotFound);
    }

    private static IEnumerable<LeaseId> LeasesOf(Transaction transaction, IEnumerable<Operation> steps) => !transaction.UsesLeases ? []
        : steps.Where(static step => step.Owner is { Kind: RecordOwnerKind.Lease }).Select(static step => new LeaseId(step.Owner!.Value.Id)).Distinct();

    private async ValueTask<WriteResult> RegisterAndRetryAsync(PendingWrite write, WriteTracker tracker, WriteResult refusal)
    {
        var result = refusal;
        for (var pause = FirstPause; result.Status == WriteStatus.LeaseEnded; pause *= 2)
        {
            if ((pause == FirstPause || pause >= LongPause) && await RegisterTakenBranchAsync(write) is { } failure)
            {
                return failure.Status == WriteStatus.PreconditionFailed ? refusal
                    : tracker.MayBeInFlight || failure.Status == WriteStatus.OutcomeUnknown ? tracker.GiveUp()
                    : failure;
            }

            if (pause >= write.Clock.LastAttempt - environment.Now)
            {
                return tracker.GiveUp();
            }

            try
            {
                await Task.Delay(pause, environment.Time, write.Clock.Token);
            }
            catch (OperationCanceledException) when (write.Clock.Token.IsCancellationRequested)
            {
                write.Clock.ThrowIfCallerCancelled();
                return tracker.GiveUp();
            }

            // Reuse the id, because a refusal for an unknown lease is not remembered.
            result = await environment.Caller.CallAsync(write.Plan, tracker, write.Context, write.Clock);
        }

        return result;
    }

    /// <summary>Registers the write's bucket with the lease's owning bucket, which then sends it an outbox message about the lease.</summary>
    /// <returns>Applied if the lease exists, PreconditionFailed if it does not, or why the owning bucket did not answer.</returns>
    private async ValueTask<WriteResult> RegisterBucketAsync(LeaseId lease, PendingWrite write)
    {
        if (routes.BucketOf(lease.Key) != write.Plan.Bucket)
        {
            var registration = Transaction.Of(Operation.Put(lease.KeyOf(write.Plan.Bucket), default), Guard.Exists(lease.Key));
            var tracker = new WriteTracker(registration, default(RequestIdentity), environment.Options);
            return await routes.CallOwnerAsync(lease.Key, tracker, write.Context, write.Clock);
        }

        // The owning bucket needs no reference. The message that deletes one could arrive after the id is used again, and end the next lease.
        var found = await routes.CallOwnerAsync(
            lease.Key, new ReadTracker(lease.Key, ReadConsistency.Linearizable, environment.Options), write.Context, write.Clock);
        var status = found.Status switch
        {
            ReadStatus.Found => WriteStatus.Applied,
            ReadStatus.NotFound => WriteStatus.PreconditionFailed,
            ReadStatus.Throttled => WriteStatus.Throttled,
            _ => WriteStatus.Unavailable,
        };
        return new WriteResult(status, found.Revision) { RetryAfter = found.RetryAfter };
    }
}
