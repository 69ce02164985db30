using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Translates the steps and guards on jobs for one plan. A step sees the ids that earlier steps have reserved or freed.</summary>
/// <param name="scope">The request.</param>
/// <param name="plan">The plan.</param>
/// <param name="trace">The W3C trace parent of the caller; null for none.</param>
/// <param name="readsReceipts">Whether a completion reads its job. It usually finds it, so a plan that can be repeated presumes that.</param>
internal sealed class JobPlanner(StepScope scope, StepPlan plan, string? trace, bool readsReceipts)
{
    private readonly Dictionary<(string?, StoreKey), (StoreRecord? Reservation, StoreRecord? Holder)> _stored = [];
    private readonly Dictionary<(string?, StoreKey), StoreKey?> _changed = [];

    /// <summary>Returns the id by which a step names a job; null for none.</summary>
    public static string? IdOf(Operation step) =>
        step.Role switch { StepRole.Job => JobStep.Of(step).Step.Id, StepRole.NamedJob => RawJobs.FindNamed(step)!.Id, _ => null };

    /// <summary>Reads the ids of some steps and guards at once. The other methods need that.</summary>
    public async Task LoadAsync(IEnumerable<Operation> steps, IEnumerable<Guard> guards)
    {
        var names = steps.Select(static step => (Step: step, Id: IdOf(step))).Where(static each => each.Id is not null)
            .Select(static each => (each.Step.Keyspace, Key: JobStep.QueueOf(each.Step.Key).Reservation(each.Id!)))
            .Concat(guards.Where(static guard => guard.Role == StepRole.Job).Select(static guard => (guard.Keyspace, guard.Key)))
            .Distinct().Where(each => !_stored.ContainsKey(each)).ToArray();
        var found = new (StoreRecord?, StoreRecord?)[names.Length];
        await scope.Entry.Environment.FanOut.ForEachAsync(
            names.Length, async i => found[i] = await scope.StepsOf(names[i].Keyspace, JobStep.QueueOf(names[i].Key)).FindHolderAsync(names[i].Key));
        foreach (var (name, records) in names.Zip(found))
        {
            _stored[name] = records;
        }
    }

    /// <summary>Returns null if a guard holds while the pins do, and otherwise a guard that always fails.</summary>
    public Guard? Translate(Guard guard) => FindHolder(guard.Keyspace, guard.Key) is not null == (guard.Kind == GuardKind.Exists)
        ? null
        : Guard.RevisionIn(guard.Key, Revision.None).In(guard.Keyspace).As(StepRole.Planned);

    /// <summary>Adds the operations of a step to the plan, unless it is refused.</summary>
    public async ValueTask<(StepChoice Choice, StepRefusal? Refusal)> AddAsync(Operation operation, Func<string> getToken)
    {
        var (queue, step) = JobStep.Of(operation);
        var keyspace = operation.Keyspace;
        return step switch
        {
            { Action: QueueAction.Enqueue } => (await EnqueueAsync(keyspace, queue, step, getToken()), null),
            { Action: QueueAction.Complete } => (default, await TryCompleteAsync(keyspace, step.Key!.Value) ? null : StepRefusal.Lost),
            { Id: { } id } => (new StepChoice(IsOther: !TryCancel(keyspace, queue.Reservation(id))), null),
            _ => (new StepChoice(IsOther: !await TryCancelAsync(keyspace, queue, step.Key!.Value)), null),
        };
    }

    /// <summary>Adds the put of a <see cref="StepRole.NamedJob"/> to the plan, together with the reservation of its id, unless it is refused.</summary>
    public StepRefusal? AddNamed(Operation put)
    {
        var (queue, job, keyspace) = (JobStep.QueueOf(put.Key), RawJobs.FindNamed(put)!, put.Keyspace);
        if (FindHolder(keyspace, queue.Reservation(job.Id!)) is { } holder && holder != put.Key)
        {
            return StepRefusal.Taken;
        }

        _changed[(keyspace, queue.Reservation(job.Id!))] = put.Key;
        plan.Fixed.Add(Operation.Put(put.Key, QueueJson.Write(job with { Reserves = true }), put.ContentType, put.Expiry, put.Owner, put.Flags).In(keyspace));
        plan.WriteJob(queue.Reserve(job.Id!, put.Key).In(keyspace));
        return null;
    }

    private async ValueTask<StepChoice> EnqueueAsync(string? keyspace, QueueKeys queue, JobStep step, string token)
    {
        var steps = scope.StepsOf(keyspace, queue, step.Now);
        var now = await steps.ReadClockAsync();
        var key = steps.Queues.CreateKey(queue.Waiting, JobChanges.DueOf(step.Delay, step.At, now), token);
        if (step.Id is { } id)
        {
            if (FindHolder(keyspace, queue.Reservation(id)) is { } holder)
            {
                return new StepChoice(IsOther: true, QueueKeys.TokenOf(holder));
            }

            _changed[(keyspace, queue.Reservation(id))] = key;
            plan.WriteJob(queue.Reserve(id, key).In(keyspace));
        }

        var job = new JobRecord(step.Value, step.Id ?? token, QueueKeys.ToDate(now), Attempts: 0, step.Trace ?? trace, Reserves: step.Id is not null);
        plan.WriteJob(job.PutAt(key).In(keyspace));
        return default;
    }

    private async ValueTask<bool> TryCompleteAsync(string? keyspace, StoreKey receipt)
    {
        // No key of a job is used twice, so a missing one needs no pin.
        if (readsReceipts && await scope.ReadAsync(keyspace, receipt) is null)
        {
            return false;
        }

        plan.Pin(Guard.Exists(receipt).In(keyspace));
        plan.WriteJob(Operation.Delete(receipt).In(keyspace));
        return true;
    }

    private bool TryCancel(string? keyspace, StoreKey reservation)
    {
        if (FindHolder(keyspace, reservation) is not { } holder)
        {
            return false;
        }

        _changed[(keyspace, reservation)] = null;
        plan.WriteJob(Operation.Delete(holder).In(keyspace));
        plan.WriteJob(Operation.Delete(reservation).In(keyspace));
        return true;
    }

    private async ValueTask<bool> TryCancelAsync(string? keyspace, QueueKeys queue, StoreKey key)
    {
        if (await scope.ReadAsync(keyspace, key) is not { } record)
        {
            return false;
        }

        plan.Pin(Guard.Exists(key).In(keyspace));
        plan.WriteJob(Operation.Delete(key).In(keyspace));
        if (new StoredJob(record).ReservedId is { } id && _changed.TryAdd((keyspace, queue.Reservation(id)), null))
        {
            plan.WriteJob(Operation.Delete(queue.Reservation(id)).In(keyspace));
        }

        return true;
    }

    /// <summary>Returns the key of the job that has reserved an id, and pins that.</summary>
    private StoreKey? FindHolder(string? keyspace, StoreKey reservation)
    {
        if (_changed.TryGetValue((keyspace, reservation), out var own))
        {
            return own;
        }

        // Every move of a job also changes its reservation.
        var (record, holder) = _stored[(keyspace, reservation)];
        plan.Pin(keyspace, reservation, record);
        return holder?.Key;
    }
}
