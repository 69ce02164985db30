using Microsoft.AspNetCore.Http;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Backups;

/// <summary>Answers with long operations.</summary>
internal static class OperationAnswers
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    /// <summary>Answers a request that has started an operation.</summary>
    public static Task AcceptedAsync(Exchange exchange, OperationStatus status)
    {
        exchange.Response.Headers.Location = $"/v1/backup-operations/{status.Id}";
        return Reply.JsonAsync(exchange, AnswerOf(status), StatusCodes.Status202Accepted);
    }

    public static async Task ListAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.LongJsonAsync(exchange, new OperationsAnswer([.. (await exchange.AdministerAsync(new ListOperationsRequest())).Select(AnswerOf)]));
    }

    public static async Task GetAsync(Exchange exchange)
    {
        var wait = TimeSpan.Zero;
        if (exchange.ReadQuery("wait").NonEmpty(0) is { } text && !DurationText.TryRead(text, MaxWait, out wait))
        {
            throw ProblemException.BadRequest($"The parameter wait must be a duration such as 2s, of at most {Durations.Format(MaxWait)}.");
        }

        await Reply.JsonAsync(exchange, AnswerOf(await exchange.AdministerAsync(new GetOperationRequest(exchange.Target.Path.ToString().Split('/')[3], wait))));
    }

    public static async Task CancelAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, AnswerOf(await exchange.AdministerAsync(new CancelOperationRequest(exchange.Target.Path.ToString().Split('/')[3]))));
    }

    public static WallTime TimeOf(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds());

    private static OperationAnswer AnswerOf(OperationStatus status) => new(
        status.Id,
        status.Kind,
        status.Ended is null ? OperationAnswer.Running : status.Error is null ? OperationAnswer.Succeeded : OperationAnswer.Failed,
        TimeOf(status.Started),
        status.Records,
        status.Notes,
        status.Target,
        status.Backup?.ToString(),
        status.Ended is { } ended ? TimeOf(ended) : null,
        status.Step,
        status.TotalRecords,
        status.Error is { } error ? new OperationErrorEntry(WireNames.Of(error.Code) ?? ProblemTypes.Internal.Code, error.Message) : null,
        status.IsScheduled ? true : null,
        status.Retrying);
}
