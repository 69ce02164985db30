using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Administration;

/// <summary>Reports whether this datacenter can now be stopped or replaced. Wakes no bucket. Parameters are ignored, as in the other probes.</summary>
internal static class StopHandler
{
    private const int MaxQuotedObstacles = 4;

    public static async Task HandleAsync(Exchange exchange)
    {
        var advice = await exchange.AdministerAsync(new StopAdviceRequest());
        var name = exchange.Store.Datacenter;
        ulong[] buckets = [.. advice.Buckets.Select(static bucket => bucket.Packed)];
        ObstacleEntry[] obstacles = [.. advice.Obstacles.Select(static each => new ObstacleEntry(each.Code, each.Datacenter, each.Buckets, each.Text))];
        if (!advice.IsSafe)
        {
            var loss = advice.BucketCount == 0 ? "" : $"Without this datacenter {advice.BucketCount} buckets would lose their majority. ";
            var detail = loss + string.Join(' ', obstacles.Take(MaxQuotedObstacles).Select(static obstacle => obstacle.Detail));
            await Reply.ProblemAsync(exchange, new Problem(ProblemTypes.Unavailable, detail) { Stop = new(name, advice.BucketCount, buckets, obstacles) });
            return;
        }

        var permission = exchange.Store.Readiness.Reasons.FirstOrDefault(static reason => reason.Code == ReadinessCodes.Removed)?.Text
            ?? $"{name} may be stopped now. Stop it before you check another datacenter, because two checks at the same time may both succeed.";
        await Reply.JsonAsync(exchange, new OkToStopAnswer("ok-to-stop", permission, name, advice.BucketCount, buckets, obstacles));
    }
}
