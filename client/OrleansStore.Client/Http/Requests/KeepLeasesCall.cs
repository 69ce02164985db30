using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Keep-alives of many leases.</summary>
internal sealed class KeepLeasesCall(ImmutableArray<LeaseId> leases) : ReadCall<ImmutableArray<bool?>>
{
    private readonly PooledBuffer _body = WriteBody(leases);

    public override string Operation => "leases-keep-alive";

    public override void End(bool mayBeInUse) => JsonContent.Release(_body, mayBeInUse);

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) =>
        new(HttpMethod.Post, endpoint.Address(LeaseTarget.KeepAlives)) { Content = JsonContent.Of(_body) };

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<ImmutableArray<bool?>> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        var kept = Read(body.Span);
        return kept.Length == leases.Length
            ? kept
            : throw new FormatException($"The answer tells of {kept.Length} leases; {leases.Length} were named.");
    }

    private static ImmutableArray<bool?> Read(ReadOnlySpan<byte> body)
    {
        var kept = ImmutableArray.CreateBuilder<bool?>();
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (!reader.ValueTextEquals("leases"u8))
            {
                JsonFields.Skip(ref reader);
                continue;
            }

            JsonFields.OpenArray(ref reader);
            for (JsonFields.Advance(ref reader); reader.TokenType == JsonTokenType.StartObject; JsonFields.Advance(ref reader))
            {
                bool? lives = null;
                while (JsonFields.Next(ref reader))
                {
                    if (reader.ValueTextEquals("remaining"u8))
                    {
                        JsonFields.Advance(ref reader);
                        lives = reader.TokenType == JsonTokenType.Null ? null : reader.GetDouble() > 0;
                    }
                    else
                    {
                        JsonFields.Skip(ref reader);
                    }
                }

                kept.Add(lives);
            }
        }

        return kept.ToImmutable();
    }

    private static PooledBuffer WriteBody(ImmutableArray<LeaseId> leases)
    {
        var body = new PooledBuffer(64 + (36 * leases.Length));
        using var json = new Utf8JsonWriter(body);
        json.WriteStartObject();
        json.WriteStartArray("leases"u8);
        foreach (var lease in leases)
        {
            json.WriteStringValue(lease.ToString());
        }

        json.WriteEndArray();
        json.WriteEndObject();
        return body;
    }
}
