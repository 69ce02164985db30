using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A request of the JSON contract that creates or ends a lock or a lease.</summary>
internal sealed class JsonWriteCall<TValue>(JsonRequest request, WriteTicket ticket, AnswerReader<TValue> read) : WriteCall(ticket, guards: 0)
{
    public override string Operation => request.Operation;

    /// <summary>The content of the response; the default value until a successful response arrives.</summary>
    public TValue? Value { get; private set; }

    protected override HttpRequestMessage CreateMessageWithoutId(Endpoint endpoint) => request.CreateMessage(endpoint);

    protected override bool IsAnswer(HttpStatusCode status) => Array.IndexOf(request.Statuses, status) >= 0;

    protected override async ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        Value = read(response.StatusCode, body.Span);
        return new WriteOutcome.Applied(Id, Revision.None, 0, []);
    }
}
