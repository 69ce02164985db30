using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Removes records with a prefix. The request is idempotent: its id ensures that each record is removed and counted once.</summary>
internal sealed class PrefixDeletionCall(PrefixDeletion request) : ReadCall<PrefixDeletionResult>
{
    private readonly string _target = Target(request);

    public override string Operation => "delete-prefix";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        var message = new HttpRequestMessage(HttpMethod.Delete, endpoint.Address(_target));
        message.Headers.TryAddWithoutValidation(HeaderNames.IdempotencyKey, request.Id);
        return message;
    }

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<PrefixDeletionResult?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return Read(body.Span);
    }

    protected override bool TryAnswer(Problem problem, out PrefixDeletionResult? answer)
    {
        answer = problem.Code == ErrorCode.CountDiffers ? new PrefixDeletionResult(WriteStatus.PreconditionFailed, problem.Count ?? 0) : null;
        return answer is not null;
    }

    private static PrefixDeletionResult Read(ReadOnlySpan<byte> body)
    {
        ulong? deleted = null;
        string? next = null;
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("deleted"u8))
            {
                deleted = JsonFields.Number(ref reader);
            }
            else if (reader.ValueTextEquals("next"u8))
            {
                next = JsonFields.TextOrNull(ref reader);
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        return deleted is { } count
            ? new PrefixDeletionResult(WriteStatus.Applied, (long)count) { Next = next }
            : throw new FormatException("The answer does not say how many records were deleted.");
    }

    private static string Target(PrefixDeletion request)
    {
        var target = new StringBuilder("/v1/kv?prefix=").Append(KeyTarget.Encode(request.Prefix));
        target.Append(request.IsDryRun ? "&dry-run=true" : "");
        if (request.Expected is { } expected && !request.IsDryRun)
        {
            target.Append(CultureInfo.InvariantCulture, $"&expect={expected}");
        }

        foreach (var held in request.Locks)
        {
            target.Append("&lock=").Append(held);
        }

        return request.From is { } cursor ? target.Append("&cursor=").Append(cursor).ToString() : target.ToString();
    }
}
