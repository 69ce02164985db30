using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Identity;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A write whose attempts all carry the same request id.</summary>
/// <param name="ticket">The id.</param>
/// <param name="guards">How many guards it has.</param>
/// <param name="maxAnswerBytes">The size limit of a response, in bytes.</param>
internal abstract class WriteCall(WriteTicket ticket, int guards, int maxAnswerBytes) : StoreCall<WriteOutcome>(maxAnswerBytes)
{
    protected RequestId Id => ticket.Id;

    protected sealed override bool HasLongAnswers => false;

    public sealed override HttpRequestMessage CreateCopy(Endpoint endpoint)
    {
        var copy = CreateUnnamedCopy(endpoint);
        ticket.Name(copy);
        return copy;
    }

    public sealed override WriteOutcome GiveUp(bool mayBeUnderWay, StoreException fault) => ticket.GiveUp(mayBeUnderWay, fault);

    protected abstract HttpRequestMessage CreateUnnamedCopy(Endpoint endpoint);

    // A rejection of a write with a client-supplied id is always decided in the bucket's log, so it applies to all attempts.
    protected sealed override bool TryAnswer(Problem problem, out WriteOutcome? answer)
    {
        answer = problem.Code == ErrorCode.PreconditionFailed
            ? new WriteOutcome.PreconditionFailed(Id, problem.FailedGuard ?? (guards == 1 ? 0 : null))
            : problem.Code == ErrorCode.OutOfRange ? new WriteOutcome.PreconditionFailed(Id, failedGuard: null) { Reason = ErrorCode.OutOfRange }
            : null;
        return answer is not null;
    }
}
