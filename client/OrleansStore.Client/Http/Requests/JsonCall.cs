using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>An idempotent request of the JSON contract.</summary>
internal class JsonCall<TResult>(JsonRequest request, AnswerReader<TResult> read) : ReadCall<TResult>
{
    public override string Operation => request.Operation;

    /// <summary>An error that is a regular result of this call, and the function that creates the result; null if every error is a failure.</summary>
    public (ErrorCode Code, Func<Problem, TResult> ToResult)? ExpectedError { get; init; }

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) => request.CreateMessage(endpoint);

    protected override bool IsAnswer(HttpStatusCode status) => Array.IndexOf(request.Statuses, status) >= 0;

    protected override async ValueTask<TResult?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return read(response.StatusCode, body.Span);
    }

    protected override bool TryAnswer(Problem problem, out TResult? answer)
    {
        answer = ExpectedError is var (code, toResult) && code == problem.Code ? toResult(problem) : default;
        return ExpectedError?.Code == problem.Code;
    }
}
