using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Batches;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Sessions;

namespace OrleansStore.Http.Collections;

/// <summary>Puts many documents, and gives each its own result.</summary>
/// <remarks>
/// Documents that share a slot are tried as one transaction. If one of them is refused, each half is tried again. The groups and their request ids follow from
/// the body alone, so a repetition of the request takes the same path and gets the same results.
/// </remarks>
internal sealed class DocumentBatchHandler(Exchange exchange, DocumentBatch batch)
{
    private const int Slots = 64;

    // An id with two possible keys needs three guards, and a transaction has at most 128.
    private const int MaxGroupSize = 40;

    private readonly PutResultEntry[] _results = new PutResultEntry[batch.Documents.Length];
    private readonly Operation[] _puts = new Operation[batch.Documents.Length];
    private readonly BatchSteps _steps = new(exchange, isWrite: true);

    public static async Task HandleAsync(Exchange exchange)
    {
        var name = CollectionName.Encode(CollectionTarget.Read(exchange).Name);
        var batch = DocumentBatch.Read(await exchange.ReadBodyAsync(exchange.Facade.Options.MaxJsonBodyBytes, hasIdentity: true));
        if (exchange.Identity.Id.Form == RequestIdForm.Session)
        {
            throw ProblemException.BadRequest("A batch of documents is several writes. Give it an Idempotency-Key in place of a session's request id.");
        }

        await Reply.JsonAsync(exchange, await new DocumentBatchHandler(exchange, batch).RunAsync(name));
    }

    private static bool IsOfOneDocument(ProblemType type) => type == ProblemTypes.PreconditionFailed || type == ProblemTypes.DuplicateValue
        || type == ProblemTypes.InvalidDocument || type == ProblemTypes.BadRequest || type == ProblemTypes.Forbidden;

    private static PutResultEntry ResultOf(Problem problem, RequestId id) => new(
        Code: problem.Type.Code, Detail: problem.Detail,
        RequestId: problem.Type == ProblemTypes.OutcomeUnknown && id != RequestId.None ? id.ToString() : null, Refusal: problem.Refusal);

    private async Task<PutDocumentsAnswer> RunAsync(byte[] collection)
    {
        List<int> valid = [.. Enumerable.Range(0, _puts.Length).Where(index => TryPrepare(collection, index))];
        var slots = valid.GroupBy(index => KeyPlacement.BucketOf(_puts[index].Key.Bytes.Span, Slots)).ToArray();
        await _steps.ForEachAsync(slots.Length, async slot =>
        {
            foreach (var group in Divide(slots[slot]))
            {
                await PutAsync(group);
            }
        });
        return new PutDocumentsAnswer(_results);
    }

    /// <summary>Creates the put of a document, or else its result.</summary>
    private bool TryPrepare(byte[] collection, int index)
    {
        var ((id, json), maxBytes) = (batch.Documents[index], exchange.Facade.Options.MaxValueBytes);
        try
        {
            var key = DocumentIds.KeyOf(collection, id ?? "");
            _puts[index] = json.Length <= maxBytes
                ? Operation.Put(key, json, DocumentStepJson.ContentType, batch.Expiry).ById()
                : throw new StoreException(ErrorCode.ValueTooLarge, $"The document has {json.Length} bytes. At most {maxBytes} are allowed.");
            return true;
        }
        catch (StoreException mistake)
        {
            _results[index] = ResultOf(ProblemDetails.Of(mistake, isWrite: true), RequestId.None);
            return false;
        }
    }

    /// <summary>Divides documents into groups that fit a transaction, and have no id twice.</summary>
    private IEnumerable<int[]> Divide(IEnumerable<int> indexes)
    {
        var (group, bytes) = (new List<int>(), 0);
        foreach (var index in indexes)
        {
            var size = PutBatch.SizeOf(_puts[index]) + (3 * StoreLimits.MaxKeyBytes);
            if (group.Count == MaxGroupSize || bytes + size > StoreLimits.MaxTransactionBytes || group.Exists(other => _puts[other].Key == _puts[index].Key))
            {
                yield return [.. group];
                (group, bytes) = ([], 0);
            }

            group.Add(index);
            bytes += size;
        }

        yield return [.. group];
    }

    private async Task PutAsync(int[] group)
    {
        var transaction = new Transaction(
            batch.IfAbsent ? [.. group.Select(index => Guard.NotExists(_puts[index].Key).ById())] : [],
            [.. group.Select(index => _puts[index])],
            StoreLimits.MaxValueBytes);
        var identity = RequestScope.OfPart(group[0], group.Length).Apply(exchange.Identity);
        var (reply, problem) = await _steps.ExecuteAsync(TransactionRequests.Of(transaction, identity));
        problem ??= reply.Result.Status == WriteStatus.Applied ? null : ProblemDetails.Of(reply.Result, exchange.Store.Shortage);
        if (problem is not null && group.Length > 1 && IsOfOneDocument(problem.Type))
        {
            await PutAsync(group[..(group.Length / 2)]);
            await PutAsync(group[(group.Length / 2)..]);
            return;
        }

        for (var i = 0; i < group.Length; i++)
        {
            _results[group[i]] = problem is null
                ? new PutResultEntry(reply.Result.Operations[i], reply.Result.Revision, reply.Result.DurableCopies)
                : ResultOf(problem, identity.Id == RequestId.None ? reply.RequestId : identity.Id);
        }
    }
}
