using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>An administrative change. It has no request id, so a slow response is awaited instead of sending the request again.</summary>
/// <remarks>After a lost response it is repeated only if <see cref="StoreCall{TResult}.IsRepeatable"/> says that this changes nothing more.</remarks>
internal class AdministrativeCall<TResult>(JsonRequest request, AnswerReader<TResult> read) : JsonCall<TResult>(request, read)
{
    public override bool AwaitsSlowAnswer { get; } = request.Method != HttpMethod.Get;

    public override bool PrefersLongAttempts => !IsRepeatable;

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        // If a connection closes without a response, the HTTP handler repeats a request by itself, unless that has content.
        var message = base.CreateMessage(endpoint);
        message.Content ??= AwaitsSlowAnswer ? new ByteArrayContent([]) : null;
        return message;
    }

    public override TResult GiveUp(bool mayBeUnderWay, StoreException fault) => mayBeUnderWay && AwaitsSlowAnswer
        ? throw new StoreException(
            ErrorCode.OutcomeUnknown, $"The request {Operation} may or may not have taken effect: {fault.Message}", isTransient: IsRepeatable, fault)
        : base.GiveUp(mayBeUnderWay, fault);
}
