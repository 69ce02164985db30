using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A keep-alive of one lease.</summary>
internal sealed class KeepLeaseCall(LeaseId lease) : ReadCall<bool>
{
    private readonly string _target = LeaseTarget.Of(lease, "/keep-alive");

    public override string Operation => "lease-keep-alive";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) => new(HttpMethod.Post, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<bool> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return Read(body.Span);
    }

    private static bool Read(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("remaining"u8))
            {
                return reader.Read() && reader.TryGetDouble(out var seconds) ? seconds > 0 : throw new FormatException("The time that is left is no number.");
            }

            JsonFields.Skip(ref reader);
        }

        throw new FormatException("The answer does not say how much time is left.");
    }
}
