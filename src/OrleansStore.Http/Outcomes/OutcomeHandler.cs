using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Outcomes;

/// <summary>Returns the outcome of a write. The query settles the outcome, which cannot change afterwards (invariant "unknown is not failed").</summary>
internal static class OutcomeHandler
{
    private const int MaxBodyBytes = 16 * 1024;

    public static async Task HandleAsync(Exchange exchange)
    {
        var query = StrictBody.Read<OutcomeQueryBody>(await exchange.ReadBodyAsync(MaxBodyBytes));
        var requestId = IdOf(query.RequestId);

        // The query is safe to repeat, so a lost response to it does not count as a write with an unknown outcome.
        var (bucket, _, outcome) = await exchange.ExecuteAsync(new GetOutcomeRequest(query.Key, requestId, query.FirstSent), isWrite: false);
        exchange.Identify(bucket, requestId);
        var write = outcome.Result;
        await (ProblemTypes.Of(outcome.Status) is null
            ? Reply.JsonAsync(exchange, new OutcomeAnswer(
                NameOf(outcome.Status), query.Key, write?.Revision, bucket.Packed, write?.DurableCopies, exchange.RequestId, write?.Operations,
                write is null ? null : ProblemTypes.Of(write.Status)?.Code, write is { Succeeded: false } ? false : null,
                CollectionJson.ToEntry(write?.Refusal)))
            : Reply.ProblemAsync(exchange, ProblemDetails.Of(outcome.Status)));
    }

    // A caller that never got a response knows only its idempotency key. Text in the format of a request id is always treated as an id, never as a key.
    private static RequestId IdOf(string text) =>
        RequestId.TryParse(text, out var id) ? id
        : !text.StartsWith("s:", StringComparison.Ordinal) && RequestHeaders.IsIdempotencyKey(RequestHeaders.Unquote(text))
            ? RequestId.ForKey(RequestHeaders.Unquote(text))
        : throw new MalformedJsonException("The value must be a request id or an idempotency key.", "/requestId");

    private static string NameOf(OutcomeStatus status) => status switch
    {
        OutcomeStatus.Applied => OutcomeAnswer.Applied,
        OutcomeStatus.Rejected => OutcomeAnswer.Rejected,
        OutcomeStatus.NeverApplied => OutcomeAnswer.NeverApplied,
        _ => OutcomeAnswer.Expired,
    };
}
