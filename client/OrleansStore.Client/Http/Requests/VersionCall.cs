using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads the releases that run the store, or finalizes an upgrade. Both requests are idempotent.</summary>
internal sealed class VersionCall(bool isFinal) : ReadCall<StoreVersion>
{
    public override string Operation => isFinal ? "finalize" : "version";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) =>
        isFinal ? new(HttpMethod.Post, endpoint.Address("/v1/version/finalize")) : new(HttpMethod.Get, endpoint.Address("/v1/version"));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<StoreVersion?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return VersionAnswer.Read(body.Span);
    }
}
