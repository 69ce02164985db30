using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The changes between the states of a job. They write nothing themselves.</summary>
internal static class JobChanges
{
    /// <summary>Returns the write that adds a job. If a waiting job has reserved its id, returns the key of that job instead.</summary>
    public static async ValueTask<(Transaction? Write, StoreKey Holder)> PlanEnqueueAsync(this QueueSteps steps, JobRecord job, StoreKey key)
    {
        if (!job.Reserves)
        {
            return (Transaction.Of(job.PutAt(key)), key);
        }

        var name = steps.Keys.Reservation(job.Id!);
        var (reservation, holder) = await steps.FindHolderAsync(name);
        return holder is not null
            ? (null, holder.Key)
            : (new Transaction([Unchanged(name, reservation)], [job.PutAt(key), steps.Keys.Reserve(job.Id!, key)]), key);
    }

    /// <summary>Returns a reservation and its job as of one instant. A reservation has no effect once its job was deleted by hand.</summary>
    public static async ValueTask<(StoreRecord? Reservation, StoreRecord? Holder)> FindHolderAsync(this QueueSteps steps, StoreKey name)
    {
        var reservation = await steps.ReadAsync(name);
        while (reservation is not null && steps.Keys.HolderOf(reservation.Value.Span) is { } key)
        {
            if (await steps.ReadAsync(key) is { } holder)
            {
                return (reservation, holder);
            }

            // The job may have moved between the two reads, which changes its reservation too.
            var earlier = reservation.ModifyRevision;
            reservation = await steps.ReadAsync(name);
            if (reservation?.ModifyRevision == earlier)
            {
                break;
            }
        }

        return (reservation, null);
    }

    /// <summary>Returns the time that a delay or a time in a body names. A time in the past means now.</summary>
    public static WallTime DueOf(TimeSpan? delay, WallTime? at, WallTime now) =>
        delay is not null && at is not null ? throw new StoreException(ErrorCode.BadRequest, "Give either 'delay' or 'at'.")
        : at - now > StoreLimits.MaxTimeToLive ? throw new StoreException(ErrorCode.BadRequest, "A job can be delayed by at most 100 years.")
        : at > now ? at.Value
        : now + (delay ?? TimeSpan.Zero);

    public static Guard Unchanged(StoreKey key, StoreRecord? record) => record is null ? Guard.NotExists(key) : Guard.RevisionIn(key, record.ModifyRevision);

    /// <summary>Moves a job to a state. A record that is not a job can only be dead.</summary>
    public static JobMove MoveTo(this QueueSteps steps, StoredJob from, byte[] state, WallTime time, JobRecord? next) =>
        JobMove.Of(steps.Keys, from, steps.Queues.CreateKey(state, time, from.Token), next);

    /// <summary>Ends a failed attempt. The job waits for the next one, unless it has used up its attempts.</summary>
    /// <param name="steps">The queue.</param>
    /// <param name="from">The running job.</param>
    /// <param name="next">Its record with the error.</param>
    /// <param name="terms">The terms of its claim.</param>
    /// <param name="now">The time.</param>
    public static JobMove Fail(this QueueSteps steps, StoredJob from, JobRecord? next, ClaimTerms terms, WallTime now) =>
        next is null || from.Attempts >= terms.MaxAttempts
            ? steps.MoveTo(from, steps.Keys.Dead, now, next is null ? null : next with { Claim = null })
            : steps.MoveTo(from, steps.Keys.Waiting, next.Lost ? terms.Deadline : now + terms.DelayAfter(from.Attempts), next with { Claim = null });
}
