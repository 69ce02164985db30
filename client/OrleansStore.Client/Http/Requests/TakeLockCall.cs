using System.Net;
using System.Text;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Acquires a lock or joins its wait queue.</summary>
internal sealed class TakeLockCall(StoreKey name, LockOptions options, bool waits, WriteTicket ticket)
    : WriteCall(ticket, guards: 0)
{
    private readonly string _target = LockTarget.Of(name);
    private readonly PooledBuffer _body = WriteBody(options, waits);

    public override string Operation => "lock";

    /// <summary>The queue entry; null until a successful response arrives.</summary>
    public LockPlace? Place { get; private set; }

    public override void End(bool mayBeInUse) => JsonContent.Release(_body, mayBeInUse);

    protected override HttpRequestMessage CreateMessageWithoutId(Endpoint endpoint) =>
        new(HttpMethod.Post, endpoint.Address(_target)) { Content = JsonContent.Of(_body) };

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.Created or HttpStatusCode.Accepted;

    protected override async ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        var isHeld = response.StatusCode == HttpStatusCode.Created;
        Place = new LockPlace(ReadToken(body.Span), isHeld);
        return new WriteOutcome.Applied(Id, Place.Token.Fence, 0, [isHeld ? OperationOutcome.Created : OperationOutcome.Waiting]);
    }

    private static LockToken ReadToken(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("lock"u8))
            {
                return LockToken.TryParse(JsonFields.Text(ref reader), out var token)
                    ? token
                    : throw new FormatException("The answer has a token that is none.");
            }

            JsonFields.Skip(ref reader);
        }

        throw new FormatException("The answer has no token.");
    }

    private static PooledBuffer WriteBody(LockOptions options, bool waits)
    {
        var body = new PooledBuffer(128 + (6 * options.Value.Length));
        using var json = new Utf8JsonWriter(body);
        json.WriteStartObject();
        json.WriteString("ttl"u8, string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{(long)options.TimeToLive.TotalMilliseconds}ms"));
        json.WriteBoolean("queue"u8, waits);
        json.WriteNumber("permits"u8, options.Permits);
        if (options.Value.Length > 0)
        {
            json.WriteBase64String("value"u8, Encoding.UTF8.GetBytes(options.Value));
        }

        json.WriteEndObject();
        return body;
    }
}
