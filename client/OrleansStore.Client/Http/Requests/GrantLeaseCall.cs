using System.Globalization;
using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Grants a lease.</summary>
internal sealed class GrantLeaseCall(TimeSpan timeToLive, WriteTicket ticket) : WriteCall(ticket, guards: 0)
{
    private readonly PooledBuffer _body = WriteBody(timeToLive);

    public override string Operation => "lease";

    /// <summary>The granted lease; null until a successful response arrives.</summary>
    public LeaseId? Lease { get; private set; }

    public override void End(bool mayBeInUse) => JsonContent.Release(_body, mayBeInUse);

    protected override HttpRequestMessage CreateMessageWithoutId(Endpoint endpoint) =>
        new(HttpMethod.Post, endpoint.Address(LeaseTarget.All)) { Content = JsonContent.Of(_body) };

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.Created;

    protected override async ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        Lease = ReadId(body.Span);
        return new WriteOutcome.Applied(Id, Revision.None, 0, [OperationOutcome.Created]);
    }

    private static LeaseId ReadId(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("lease"u8))
            {
                return LeaseId.TryParse(JsonFields.Text(ref reader), out var lease) ? lease : throw new FormatException("The answer has an id that is none.");
            }

            JsonFields.Skip(ref reader);
        }

        throw new FormatException("The answer has no id.");
    }

    private static PooledBuffer WriteBody(TimeSpan timeToLive)
    {
        var body = new PooledBuffer(64);
        using var json = new Utf8JsonWriter(body);
        json.WriteStartObject();
        json.WriteString("ttl"u8, string.Create(CultureInfo.InvariantCulture, $"{(long)timeToLive.TotalMilliseconds}ms"));
        json.WriteEndObject();
        return body;
    }
}
