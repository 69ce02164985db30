using System.Globalization;
using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Advances the revisions of one page of buckets. The request can be repeated.</summary>
/// <param name="cursor">The first bucket of the page.</param>
internal sealed class AdvanceRevisionsCall(int cursor) : ReadCall<(Revision Lowest, int? Next)>
{
    public override string Operation => "advance-revisions";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) =>
        new(HttpMethod.Post, endpoint.Address(string.Create(CultureInfo.InvariantCulture, $"/v1/revisions/advance?cursor={cursor}")));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<(Revision Lowest, int? Next)> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        var json = JsonElement.Parse(body.Span);
        return json.TryGetProperty("revision"u8, out var revision) && json.TryGetProperty("next"u8, out var next)
            ? (new Revision(revision.GetUInt64()), next.ValueKind == JsonValueKind.Null ? (int?)null : next.GetInt32())
            : throw new FormatException("The answer lacks its revision or its cursor.");
    }
}
