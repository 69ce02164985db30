using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service;

namespace OrleansStore.Http.Listings;

/// <summary>GET and HEAD of the locks or the leases of a keyspace, one page at a time. Listing extends none of them.</summary>
internal static class ListingHandler
{
    private const int ConcurrentReads = 16;

    public static async Task ListLocksAsync(Exchange exchange)
    {
        if (await ScanAsync(exchange, listsLocks: true) is not var (query, page))
        {
            return;
        }

        var (names, next) = CoordinationListing.SelectLocks(page.Records, page.Next?.ToArray(), query.Prefix, query.Limit);
        List<LockState> locks = [];
        foreach (var part in names.Chunk(ConcurrentReads))
        {
            var results = await Task.WhenAll(part.Select(name => DescribeAsync(exchange, name)));
            if (Array.Find(results, static result => result.Status is not (ReadStatus.Found or ReadStatus.NotFound)) is { } failure)
            {
                await Reply.ProblemAsync(exchange, ProblemDetails.Of(failure.Status, failure.RetryAfter));
                return;
            }

            // A lock without a record was released after the scan.
            locks.AddRange(results.Select(static result => result.Record).OfType<StoreRecord>().Select(LockState.Of));
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, (locks, next), static (json, content) =>
        {
            json.Writer.WriteStartObject();
            json.Writer.WriteStartArray("items"u8);
            foreach (var state in content.locks)
            {
                HeldLockHandler.WriteState(json.Writer, state);
            }

            json.Writer.WriteEndArray();
            json.Writer.WriteString("next"u8, ListingQuery.CursorOf(content.next));
            json.Writer.WriteEndObject();
        });
    }

    public static async Task ListLeasesAsync(Exchange exchange)
    {
        if (await ScanAsync(exchange, listsLocks: false) is not var (query, page))
        {
            return;
        }

        var listed = CoordinationListing.SelectLeases(page.Records, page.Next?.ToArray(), query.Limit);
        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, listed, static (json, content) =>
        {
            json.Writer.WriteStartObject();
            json.Writer.WriteStartArray("items"u8);
            foreach (var (id, timeToLive) in content.Leases)
            {
                json.Writer.WriteStartObject();
                json.Writer.WriteString("lease"u8, id.ToString());
                json.Writer.WriteString("ttl"u8, Durations.Format(timeToLive));
                json.Writer.WriteEndObject();
            }

            json.Writer.WriteEndArray();
            json.Writer.WriteString("next"u8, ListingQuery.CursorOf(content.Next));
            json.Writer.WriteEndObject();
        });
    }

    /// <summary>Reads the query and scans the system records. If either fails, it answers the request and returns null.</summary>
    private static async Task<(ListingQuery Query, ScanReply Page)?> ScanAsync(Exchange exchange, bool listsLocks)
    {
        if (!ListingQuery.TryRead(exchange.Target.Query, listsLocks, out var query, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return null;
        }

        var request = listsLocks ? CoordinationListing.ScanLocks(query.Position) : CoordinationListing.ScanLeases(query.Position);
        var page = await exchange.Store.ScanAsync(request, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        if (page.Status != ReadStatus.Found)
        {
            await Reply.ProblemAsync(exchange, ProblemDetails.Of(page.Status, page.RetryAfter));
            return null;
        }

        return (query, page);
    }

    private static async Task<ReadResult> DescribeAsync(Exchange exchange, StoreKey name)
    {
        var context = exchange.Enter(isWrite: false);
        return (await exchange.Store.ReadAsync(LockToken.KeyOf(name), ReadConsistency.Linearizable, context, exchange.Http.RequestAborted)).Result;
    }
}
