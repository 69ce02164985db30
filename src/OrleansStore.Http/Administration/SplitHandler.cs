using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Silos;

namespace OrleansStore.Http.Administration;

/// <summary>Shows and orders the splits of a keyspace. Repeating an order is harmless, so it needs no id.</summary>
internal static class SplitHandler
{
    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await AnswerAsync(exchange, await exchange.AdministerAsync(new SplitStatusRequest(NameOf(exchange))));
    }

    public static async Task OrderAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("buckets", "dry-run");
        var (count, isDryRun) = (query[0], query.StrictFlag(1, "dry-run"));
        ProblemException.ThrowIfAny(await TopologyHandler.RefuseUnusedInputAsync(exchange, "bucket count", "buckets=256"));
        if (!int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var buckets))
        {
            throw ProblemException.BadRequest("buckets must be the new number of buckets, as in ?buckets=256.");
        }

        await AnswerAsync(exchange, await exchange.AdministerAsync(new SplitKeyspaceRequest(NameOf(exchange), buckets, isDryRun)));
    }

    private static string NameOf(Exchange exchange) => exchange.Target.Keyspace ?? Placement.Keyspace.DefaultName;

    private static Task AnswerAsync(Exchange exchange, SplitStatus split) => Reply.JsonAsync(exchange, new SplitAnswer(
        NameOf(exchange), split.Buckets, split.WantedBuckets, split.SplitBuckets, split.MaxBuckets, split.SplitBytes > 0 ? split.SplitBytes : null,
        split.WaitsFor, split.GrowthBytes));
}
