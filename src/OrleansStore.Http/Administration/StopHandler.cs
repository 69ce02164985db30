using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Administration;

/// <summary>Reports whether a silo can now be stopped or replaced. Wakes no bucket.</summary>
internal static class StopHandler
{
    private const int MaxQuotedObstacles = 4;

    /// <summary>Answers for this silo. Parameters are ignored, as in the other probes.</summary>
    public static async Task HandleAsync(Exchange exchange)
    {
        var advice = await exchange.AdministerAsync(new StopAdviceRequest());
        var name = exchange.Store.Datacenter;
        var (subject, _, count, buckets, obstacles) = ToAnswer(advice.Silo ?? name, advice);
        var kind = advice.Silo is null ? "datacenter" : "silo";
        if (!advice.IsSafe)
        {
            var loss = count == 0 ? "" : $"Without this {kind} {count} buckets would lose their majority. ";
            var detail = loss + string.Join(' ', obstacles.Take(MaxQuotedObstacles).Select(static obstacle => obstacle.Detail));
            await Reply.ProblemAsync(exchange, new Problem(ProblemTypes.Unavailable, detail) { Stop = new(name, count, buckets, obstacles, advice.Silo) });
            return;
        }

        var permission = exchange.Store.Readiness.Reasons.FirstOrDefault(static reason => reason.Code == ReadinessCodes.Removed)?.Text
            ?? $"{subject} may be stopped now. Stop it before you check another {kind}, because two checks at the same time may both succeed.";
        await Reply.JsonAsync(exchange, new OkToStopAnswer("ok-to-stop", permission, name, count, buckets, obstacles, advice.Silo));
    }

    /// <summary>Answers for the silo that the path names. The status is 200 for either advice, because clients repeat a request after 503.</summary>
    public static async Task AdviseAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var name = SiloTopologyHandler.NameOf(exchange);
        await Reply.JsonAsync(exchange, ToAnswer(name, await exchange.AdministerAsync(new SiloStopAdviceRequest(name))));
    }

    private static SiloStopAnswer ToAnswer(string silo, StopAdvice advice) => new(
        silo, advice.IsSafe, advice.BucketCount, [.. advice.Buckets.Select(static bucket => bucket.Packed)],
        [.. advice.Obstacles.Select(static each => new ObstacleEntry(each.Code, each.Datacenter, each.Buckets, each.Text))]);
}
