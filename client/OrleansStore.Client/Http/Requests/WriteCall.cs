using System.Globalization;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A write whose attempts all carry the same request id.</summary>
/// <param name="ticket">The id.</param>
/// <param name="guards">How many guards it has.</param>
internal abstract class WriteCall(WriteTicket ticket, int guards) : StoreCall<WriteOutcome>
{
    /// <inheritdoc cref="WriteOptions.OmitRevision"/>
    public bool OmitsRevision { get; set; }

    protected RequestId Id => ticket.Id;

    protected sealed override bool HasLongAnswers => false;

    /// <summary>Adds the header with the id of a write.</summary>
    public static HttpRequestMessage AddId(HttpRequestMessage message, WriteTicket ticket)
    {
        var id = ticket.Id;
        if (ticket.IsOfSession)
        {
            message.Headers.TryAddWithoutValidation(
                HeaderNames.Session, string.Create(CultureInfo.InvariantCulture, $"{id.Session}:{id.Sequence}:{ticket.Identity.AnsweredUpTo}"));
        }
        else
        {
            message.Headers.TryAddWithoutValidation(HeaderNames.IdempotencyKey, id.Key);
        }

        return message;
    }

    public sealed override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        var message = AddId(CreateMessageWithoutId(endpoint), ticket);
        if (OmitsRevision)
        {
            message.Headers.TryAddWithoutValidation("Prefer", "return=minimal");
        }

        return message;
    }

    public sealed override WriteOutcome GiveUp(bool mayBeUnderWay, StoreException fault) => throw ticket.GiveUp(mayBeUnderWay, fault);

    protected abstract HttpRequestMessage CreateMessageWithoutId(Endpoint endpoint);

    // A rejection of a write with a client-supplied id is always decided in the bucket's log, so it applies to all attempts.
    protected sealed override bool TryAnswer(Problem problem, out WriteOutcome? answer)
    {
        answer = problem.Code == ErrorCode.PreconditionFailed
            ? new WriteOutcome.PreconditionFailed(Id, problem.FailedGuard ?? (guards == 1 ? 0 : null))
            : problem.Code == ErrorCode.OutOfRange
                ? new WriteOutcome.PreconditionFailed(Id, failedGuard: null) { Reason = ErrorCode.OutOfRange, FailedStep = problem.FailedStep }
                : null;
        return answer is not null;
    }
}
