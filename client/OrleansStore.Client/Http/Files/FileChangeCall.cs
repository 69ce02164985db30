using System.Net;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Http.Files;

/// <summary>A change of a file. All its attempts carry the same idempotency key and condition.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal sealed class FileChangeCall<TResult>(JsonRequest request, FileChangeOptions options, AnswerReader<TResult> read) : JsonCall<TResult>(request, read)
{
    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        var message = base.CreateMessage(endpoint);
        if (options.IdempotencyKey is { } key)
        {
            message.Headers.TryAddWithoutValidation(HeaderNames.IdempotencyKey, key);
        }

        if (options.Condition.IsGiven)
        {
            message.Headers.TryAddWithoutValidation(
                options.Condition.Kind == GuardKind.NotExists ? HeaderNames.IfNoneMatch : HeaderNames.IfMatch,
                options.Condition.Kind == GuardKind.RevisionIn ? FormattableString.Invariant($"\"{options.Condition.Revision.Value}\"") : "*");
        }

        return message;
    }

    public override TResult GiveUp(bool mayBeUnderWay, StoreException fault) => throw FileFailures.OfChange(options, mayBeUnderWay, fault);

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.OK or HttpStatusCode.Created or HttpStatusCode.NoContent;
}
