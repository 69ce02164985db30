using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Http.Access;

/// <summary>Shows and changes the access mode, and shows the requests that mode on would refuse.</summary>
internal static class ModeHandler
{
    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await Reply.JsonAsync(exchange, AnswerOf(await exchange.AdministerAsync(new GetAccessModeRequest())));
    }

    public static async Task PutAsync(Exchange exchange)
    {
        var mode = AccessNames.FindMode((await AccessInput.ReadBodyAsync<AccessModeBody>(exchange)).Mode)
            ?? throw ProblemException.BadRequest("""The mode must be off, audit or on, as in {"mode":"audit"}. Nothing was changed.""");
        await Reply.JsonAsync(exchange, AnswerOf(await exchange.AdministerAsync(new SetAccessModeRequest(mode))));
    }

    public static Task ReadStatusAsync(Exchange exchange) => ReportAsync(exchange, resets: false);

    public static Task ResetStatusAsync(Exchange exchange) => ReportAsync(exchange, resets: true);

    private static AccessModeAnswer AnswerOf(AccessModeStatus status) =>
        new(status.Datacenter, AccessNames.Of(status.Mode), AccessNames.Of(status.StoredMode), status.Pending, status.Warnings);

    private static async Task ReportAsync(Exchange exchange, bool resets)
    {
        exchange.ReadQuery();
        var (status, age, report) = await exchange.AdministerAsync(new AccessStatusRequest(resets));
        var mode = AnswerOf(status);
        var groups = report.Groups.Select(static group =>
            new WouldRefuseEntry(group.Count, group.Operation, group.LastSeen, group.User, group.Right, group.Keyspace, group.Prefix, group.Reason));
        await Reply.JsonAsync(
            exchange,
            new AccessStatusAnswer(
                mode.Datacenter, mode.Mode, mode.StoredMode, mode.Pending, mode.Warnings, report.Since, [.. groups], report.Omitted,
                (long?)age?.TotalMilliseconds));
    }
}
