using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Keyspaces;

/// <summary>Advances the revisions of a keyspace for a restore. Repeating the request is harmless, so it needs no id.</summary>
internal static class RevisionsHandler
{
    public static async Task AdvanceAsync(Exchange exchange)
    {
        var (lowest, next) = int.TryParse(exchange.ReadQuery("cursor")[0] ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var first)
            ? await exchange.ExecuteAsync(new AdvanceRevisionsRequest(first), isWrite: false)
            : throw ProblemException.BadRequest("cursor must be the value of next in the previous response.");
        await Reply.JsonAsync(exchange, new RevisionsAnswer(lowest, next));
    }
}
