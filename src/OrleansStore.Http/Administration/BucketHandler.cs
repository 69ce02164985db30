using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Administration;

/// <summary>Administers this datacenter's replica of a bucket. Repeating a request is harmless, so it needs no id.</summary>
internal static class BucketHandler
{
    private const string Prefix = "/v1/buckets/";

    public static Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        return AnswerAsync(exchange, new BucketStatusRequest(ReadNumber(exchange)));
    }

    public static Task SnapshotAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        return AnswerAsync(exchange, new BucketSnapshotRequest(ReadNumber(exchange)));
    }

    public static Task TransferAsync(Exchange exchange)
    {
        var target = exchange.ReadQuery("to")[0] ?? throw ProblemException.BadRequest("The parameter to is missing. Name the new leader, as in ?to=dc2.");
        return AnswerAsync(exchange, new BucketTransferRequest(ReadNumber(exchange), Uri.UnescapeDataString(target)));
    }

    private static ulong ReadNumber(Exchange exchange) =>
        ulong.TryParse(exchange.Target.Path[Prefix.Length..].ToString().Split('/')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw ProblemException.BadRequest($"The path must contain the number of a bucket, as in {Prefix}7.");

    // These requests take an admission slot, because they wait for a replica.
    private static async Task AnswerAsync(Exchange exchange, StoreRequest<BucketDetails> request)
    {
        var replica = await exchange.ExecuteAsync(request, isWrite: false);
        await Reply.JsonAsync(exchange, new BucketAnswer(
            replica.Bucket, replica.Keyspace, replica.Datacenter, replica.Role, replica.Leader, replica.Primary, replica.Voters, replica.Learners, replica.Term,
            replica.Commit, replica.Applied, replica.Snapshot, replica.Revision, replica.Records, replica.Bytes, replica.Witness, replica.Silo,
            replica.ApplyWaitsFor));
    }
}
