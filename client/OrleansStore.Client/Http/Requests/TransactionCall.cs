using System.Collections.Immutable;
using System.Net;
using System.Runtime.InteropServices;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A transaction as JSON.</summary>
internal sealed class TransactionCall(Transaction transaction, WriteTicket ticket) : WriteCall(ticket, transaction.Guards.Length)
{
    private readonly PooledBuffer _body = TransactionWriter.Write(transaction, static capacity => new PooledBuffer(capacity));

    public override string Operation => "transaction";

    // A step on a file may copy bytes, which takes long.
    public override bool IsMultiplexed => !transaction.UsesFiles;

    // The key of a step on a job lies in the job's bucket if the queue has only one. Otherwise it is as good a guess as any.
    public override StoreKey? LeaderKey => transaction is { UsesFiles: false, NamesKeyspaces: false, AllOperations: [var first, ..] } ? first.Key : null;

    public override void End(bool mayBeInUse)
    {
        // An abandoned attempt may still read from the buffer. It is then left to the garbage collector.
        if (!mayBeInUse)
        {
            _body.Dispose();
        }
    }

    protected override HttpRequestMessage CreateMessageWithoutId(Endpoint endpoint) =>
        new(HttpMethod.Post, endpoint.Address("/v1/txn")) { Content = new RequestBody(_body.Memory, RequestBody.Json) };

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);

        // A document may be nested more deeply than other answers.
        var answer = transaction.HasRoles ? QueueJson.Read<TransactionAnswer>(body.Span) : ContractJson.Read<TransactionAnswer>(body.Span);
        var succeeded = answer.Succeeded ?? true;
        var outcomes = answer.Results?.Select(OutcomeOf).ToImmutableArray();
        return outcomes is { } all && all.Length == (succeeded ? transaction.Operations : transaction.Otherwise).Length
            ? new WriteOutcome.Applied(Id, answer.Revision, answer.Durability ?? 0, all)
            {
                Succeeded = succeeded,
                Results = answer.Results is { } steps && all.Any(StepResult.IsGivenWith) ? [.. steps.Select(ResultOf)] : [],
            }
            : throw new FormatException("The response does not have one outcome for each operation.");
    }

    private static OperationOutcome OutcomeOf(StepEntry step) => step switch
    {
        { Outcome: { } outcome } => outcome,
        { Added: { } added } => added ? OperationOutcome.Created : OperationOutcome.Waiting,
        { Value: not null } => OperationOutcome.Incremented,
        { Deleted: not null } => OperationOutcome.RangeDeleted,
        { Items: not null } or { Count: not null } or { Compacted: true } or { Id: not null } => OperationOutcome.Read,
        _ => throw new FormatException("The response has a step without a result."),
    };

    private static StepOutcome ResultOf(StepEntry step) => step.Outcome is not null
        ? default
        : new()
        {
            Items = step is { Document: not null, Key: not null } ? [ToDocument(step)] : [.. (step.Items ?? []).Select(ToItem)],
            Number = step.Value ?? step.Count ?? step.Deleted,
            HasMore = step.More,
            IsCompacted = step.Compacted,
        };

    private static StoreItem ToDocument(StepEntry step)
    {
        var value = JsonMarshal.GetRawUtf8Value(step.Document!.Value).ToArray();
        return new(step.Key!.Value, step.Revision ?? default, value, value.Length, DocumentStepJson.ContentType)
        {
            ExpiresAt = step.Expires?.ToOffset(), Lease = step.Lease, WideFlags = step.Flags ?? 0,
        };
    }

    private static StoreItem ToItem(RecordEntry item) => item.Value.Length == item.Size
        ? new(item.Key, item.Revision, item.Value, item.Size, item.ContentType)
        {
            ExpiresAt = item.Expires?.ToOffset(), Lease = item.Lease, WideFlags = item.WideFlags ?? item.Flags ?? 0,
        }
        : throw new FormatException($"The response has a value of {item.Value.Length} bytes, but states a size of {item.Size}.");
}
