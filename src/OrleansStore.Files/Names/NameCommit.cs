using OrleansStore.Files.Contents;
using OrleansStore.Service;

namespace OrleansStore.Files.Names;

/// <summary>Commits the change of one name under the caller's conditions, locks and idempotency key.</summary>
internal sealed class NameCommit(FileScope scope, StoreKey name, FileTerms terms)
{
    private bool _isVerified;

    public static StoreException NotFound() => new(ErrorCode.NotFound, "There is no file at that path.");

    /// <summary>Reads the name for a plan that depends on it, and tries the caller's conditions on it.</summary>
    public async ValueTask<StoreRecord?> ReadAsync(FilePlan plan, CancellationToken cancellationToken)
    {
        var record = await scope.Records.GetAsync(name, cancellationToken);
        terms.Verify(record);
        plan.DependOn(name, record);
        _isVerified = true;
        return record;
    }

    /// <summary>Performs the change.</summary>
    /// <param name="request">The operation with its arguments, as a text that is equal for all attempts of the caller.</param>
    /// <param name="planAsync">Adds what the change needs to a plan, and returns the step for the name. It is called again after a conflict.</param>
    /// <param name="cancellationToken">Ends the waiting, but not a write that was sent.</param>
    public async ValueTask<FileWriteResult> RunAsync(string request, Func<FilePlan, ValueTask<NameChange>> planAsync, CancellationToken cancellationToken)
    {
        var receipt = terms.IdempotencyKey is { } key ? new Receipt(scope, name, key, $"{request}|{terms.Describe()}") : null;
        (NameChange Change, int Index) planned = default;
        WriteResult result;
        try
        {
            result = await FilePlan.RunAsync(scope, PlanAsync, cancellationToken);
            if (result.Operations[planned.Index] == OperationOutcome.Missing && planned.Change!.File.Stamp is null)
            {
                throw NotFound();
            }
        }
        catch (StoreException failure) when (receipt is not null && failure.Code is not (ErrorCode.OutcomeUnknown or ErrorCode.Unavailable))
        {
            if (await receipt.SettleAsync(failure, cancellationToken) is { } first)
            {
                return first;
            }

            throw;
        }

        var step = planned.Change!.Step;
        var end = result.ExpiresAt ?? step.Expiry.EndsAt(scope.Router.Wall);
        var file = planned.Change.File with
        {
            Revision = result.Revision == Revision.None && !step.IsDeletion ? await FindRevisionAsync(step, cancellationToken) : result.Revision,
            ExpiresAt = end is { } time && time != WallTime.Max ? DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds) : null,
        };
        return new FileWriteResult(file, result.Operations[planned.Index] == OperationOutcome.Created, planned.Change.Durability ?? result.DurableCopies);

        async ValueTask PlanAsync(FilePlan plan)
        {
            _isVerified = false;
            receipt?.RequireNone(plan);
            foreach (var token in terms.Locks)
            {
                plan.Require(Guard.HoldsLock(token), FileTerms.Unmet);
            }

            var change = await planAsync(plan);
            if (!_isVerified && terms.Check is not null)
            {
                await ReadAsync(plan, cancellationToken);
            }
            else if (!_isVerified)
            {
                terms.AddGuards(plan, name);
            }

            await LockRemoval.CancelAsync(scope, name, cancellationToken);
            planned = (change, plan.StepCount);
            plan.Add(change.Step);
            receipt?.Add(plan, change.File, change.Durability ?? 0);
            scope.Supervision?.HasSentChange = true;
        }
    }

    /// <summary>Returns the revision of a name that a transaction over several buckets wrote; none if it has been replaced or cannot be read.</summary>
    private async ValueTask<Revision> FindRevisionAsync(Operation put, CancellationToken cancellationToken)
    {
        var read = (await scope.Router.Service.ReadAsync(name, ReadConsistency.Linearizable, scope.Records.Context, cancellationToken)).Result;
        return read.Record is { } record && AsSent(record.Value).AsSpan().SequenceEqual(AsSent(put.Value)) ? record.ModifyRevision : Revision.None;

        // The bucket may have added a stamp and a time of arrival.
        static byte[] AsSent(ReadOnlyMemory<byte> value) => FileRecordLayout.Encode(
            Arrival.Note(FileRecordLayout.Decode("", value.Span, "", Revision.None), default) with { Stamp = null }, FileRecordLayout.TailOf(value).Span);
    }
}
