using System.Collections.Immutable;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>A change of one job, on the condition that its record is still as it was read.</summary>
/// <param name="Guard">The condition.</param>
/// <param name="Writes">The deletion of the record, the put of its successor, and the change of its id's reservation, as far as they apply.</param>
internal sealed record JobMove(Guard Guard, ImmutableArray<Operation> Writes)
{
    /// <summary>The put of the job's next record; null if the job is deleted.</summary>
    public Operation? Put { get; private init; }

    /// <summary>Whether a reservation changes too, which may be in another bucket.</summary>
    public bool ChangesReservation { get; private init; }

    /// <summary>Moves a record to another key. The job's id stays reserved if its next record says so.</summary>
    public static JobMove Of(QueueKeys keys, StoredJob from, StoreKey key, JobRecord? next)
    {
        // A record that is no job keeps its bytes.
        var put = next?.PutAt(key) ?? Operation.Put(key, from.Record.Value, from.Record.ContentType, Expiry.Permanent);
        var move = new JobMove(Guard.RevisionIn(from.Key, from.Record.ModifyRevision), [Operation.Delete(from.Key), put]) { Put = put };
        return from.ReservedId is not { } id ? move : move.With(next!.Reserves ? keys.Reserve(id, key) : Operation.Delete(keys.Reservation(id)));
    }

    /// <summary>Deletes a job, even if its claim was renewed since it was read.</summary>
    public static JobMove Delete(QueueKeys keys, StoredJob job)
    {
        var move = new JobMove(Guard.Exists(job.Key), [Operation.Delete(job.Key)]);
        return job.ReservedId is { } id ? move.With(Operation.Delete(keys.Reservation(id))) : move;
    }

    /// <summary>Returns one transaction for several moves. If their jobs name the same reservation, the first one decides about it.</summary>
    public static Transaction Join(IEnumerable<JobMove> moves) => new(
        [.. moves.Select(static move => move.Guard)],
        [.. moves.SelectMany(static move => move.Writes).DistinctBy(static write => write.Key)],
        StoreLimits.MaxValueBytes);

    private JobMove With(Operation reservation) => this with { Writes = Writes.Add(reservation), ChangesReservation = true };
}
