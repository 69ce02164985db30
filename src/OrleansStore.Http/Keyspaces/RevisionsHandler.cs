using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Keyspaces;

/// <summary>Advances the revisions of a keyspace for a restore or a mirror. Repeating the request is harmless, so it needs no id.</summary>
internal static class RevisionsHandler
{
    public static async Task AdvanceAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("cursor", "to");
        if (query[1] is { } target)
        {
            await (query[0] is null ? LiftAsync(exchange, target) : throw ProblemException.BadRequest("cursor cannot be combined with to."));
            return;
        }

        var (lowest, next) = int.TryParse(query[0] ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var first)
            ? await exchange.ExecuteAsync(new AdvanceRevisionsRequest(first), isWrite: false)
            : throw ProblemException.BadRequest("cursor must be the value of next in the previous response.");
        await Reply.JsonAsync(exchange, new RevisionsAnswer(lowest, next));
    }

    private static async Task LiftAsync(Exchange exchange, string target)
    {
        var step = ulong.TryParse(target, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) && revision <= OrderedStep.MaxLiftedRevision
            ? OrderedStep.LiftRevision(new Revision(revision))
            : throw ProblemException.BadRequest($"to must be a revision of at most {OrderedStep.MaxLiftedRevision}.");
        var result = (await exchange.ExecuteAsync(new OrderedRequest(new OrderedTransaction([step])), isWrite: false)).Result;
        await (result.Status switch
        {
            WriteStatus.Applied => Reply.JsonAsync(exchange, new RevisionsAnswer(result.Revision, Next: null)),

            // The request has no id by which to query its outcome, and the caller can simply repeat it.
            WriteStatus.OutcomeUnknown => Reply.ProblemAsync(exchange, ProblemDetails.Of(ReadStatus.Unavailable, retryAfter: null)),
            _ => Reply.ProblemAsync(exchange, ProblemDetails.Of(result, exchange.Store.Shortage)),
        });
    }
}
