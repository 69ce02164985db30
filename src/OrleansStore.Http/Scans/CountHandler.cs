using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Scans;

/// <summary>Counts the records of a range.</summary>
internal static class CountHandler
{
    private static readonly string[] Names =
    [
        "prefix", "start", "end", MomentText.RevisionParameter, MomentText.TimeParameter, ConsistencyText.Parameter, ReadLevel.SeenParameter,
        ReadLevel.StalenessParameter,
    ];

    public static async Task HandleAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery(Names);
        var (prefix, start, end) = KeyBounds.Read(query[0], query[1], query[2]);
        if (!MomentText.TryRead(query.NonEmpty(3), query.NonEmpty(4), deleted: null, out var moment, out var problem)
            || !ReadLevel.TryRead(query.NonEmpty(5), query.NonEmpty(6), query.NonEmpty(7), moment.IsNow, out var level, out problem))
        {
            throw new ProblemException(problem);
        }

        if (level.Consistency == ReadConsistency.Uncommitted)
        {
            throw ProblemException.BadRequest("Uncommitted records cannot be counted. List them with /v1/kv instead.");
        }

        exchange.Use(level);
        var scan = new ScanRequest(NamespaceId.Default, prefix, start, end, consistency: level.Consistency) { Moment = moment };
        var reply = await exchange.ExecuteAsync(new ScanPageRequest(scan.ToCount()), isWrite: false);
        await (reply.Status != ReadStatus.Found ? Reply.ProblemAsync(exchange, ProblemDetails.Of(reply, moment, level.Consistency))
            : reply.Totals is { } totals ? Reply.JsonAsync(exchange, new CountAnswer(totals.Count, reply.CountedAt))
            : throw new StoreException(ErrorCode.Unavailable, "This store does not support counts."));
    }
}
