using System.Collections.Immutable;
using System.Net;
using System.Text;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads the state and keys of a lease.</summary>
internal sealed class FindLeaseCall(LeaseId lease) : ReadCall<LeaseState?>
{
    private readonly string _target = LeaseTarget.Of(lease);

    public override string Operation => "lease-state";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) => new(HttpMethod.Get, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<LeaseState?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return Read(body.Span);
    }

    protected override bool TryAnswer(Problem problem, out LeaseState? answer)
    {
        answer = null;
        return problem.Code == ErrorCode.NotFound;
    }

    private static LeaseState Read(ReadOnlySpan<byte> body)
    {
        TimeSpan? timeToLive = null;
        TimeSpan? remaining = null;
        var count = 0;
        var keys = ImmutableArray.CreateBuilder<StoreKey>();
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("ttl"u8))
            {
                timeToLive = JsonFields.ToLength(JsonFields.Text(ref reader));
            }
            else if (reader.ValueTextEquals("remaining"u8))
            {
                JsonFields.Advance(ref reader);
                remaining = reader.TokenType == JsonTokenType.Null ? null : TimeSpan.FromSeconds(reader.GetDouble());
            }
            else if (reader.ValueTextEquals("count"u8))
            {
                count = (int)JsonFields.Number(ref reader, int.MaxValue);
            }
            else if (reader.ValueTextEquals("keys"u8))
            {
                JsonFields.OpenArray(ref reader);
                for (JsonFields.Advance(ref reader); reader.TokenType == JsonTokenType.String; JsonFields.Advance(ref reader))
                {
                    keys.Add(KeyText.Decode(Encoding.UTF8.GetBytes(reader.GetString()!)));
                }
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        return timeToLive is { } time
            ? new LeaseState(time, count, keys.ToImmutable()) { Remaining = remaining }
            : throw new FormatException("The answer names no time to live.");
    }
}
