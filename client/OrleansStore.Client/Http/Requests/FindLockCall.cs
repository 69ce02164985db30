using System.Net;
using System.Text;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads the holder of a lock.</summary>
internal sealed class FindLockCall(StoreKey name) : ReadCall<LockInfo?>
{
    private readonly string _target = LockTarget.Of(name);

    public override string Operation => "lock-state";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) => new(HttpMethod.Get, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<LockInfo?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return Read(body.Span);
    }

    protected override bool TryAnswer(Problem problem, out LockInfo? answer)
    {
        answer = null;
        return problem.Code == ErrorCode.NotFound;
    }

    /// <summary>Reads the JSON object that describes a lock.</summary>
    public static LockInfo Read(ReadOnlySpan<byte> body)
    {
        ulong? holder = null;
        DateTimeOffset? since = null;
        var value = string.Empty;
        var (holders, waiters) = (0, 0);
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("holder"u8))
            {
                holder = JsonFields.Number(ref reader);
            }
            else if (reader.ValueTextEquals("value"u8))
            {
                value = Encoding.UTF8.GetString(Convert.FromBase64String(JsonFields.Text(ref reader)));
            }
            else if (reader.ValueTextEquals("since"u8))
            {
                since = JsonFields.ToTime(JsonFields.Text(ref reader));
            }
            else if (reader.ValueTextEquals("holders"u8))
            {
                holders = (int)JsonFields.Number(ref reader, int.MaxValue);
            }
            else if (reader.ValueTextEquals("waiters"u8))
            {
                waiters = (int)JsonFields.Number(ref reader, int.MaxValue);
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        return holder is { } fence && since is { } time
            ? new LockInfo(fence, value, time, holders, waiters)
            : throw new FormatException("The answer names no holder.");
    }
}
