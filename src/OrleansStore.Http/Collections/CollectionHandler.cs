using OrleansStore.Contract.Collections;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Indexes;
using OrleansStore.Service.Requests.Collections;

namespace OrleansStore.Http.Collections;

/// <summary>Shows and changes collections and their indexes. Repeating a request is harmless, so it needs no id.</summary>
internal static class CollectionHandler
{
    private const string Nearby = "nearby";
    private const string Cursor = "cursor";

    private static readonly CollectionChange NoChange = new();

    public static async Task ListAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery(Route.PrefixParameter, Cursor, "limit");
        var prefix = KeyText.Decode(query[0] ?? "", Route.PrefixParameter);
        var page = await exchange.ExecuteAsync(new ListCollectionsRequest(prefix, ReadCursor(query, 1), query.Limit(2)), isWrite: false);
        await Reply.LongJsonAsync(exchange, CollectionJson.ToAnswer(page));
    }

    public static async Task ReadAsync(Exchange exchange) =>
        await Reply.LongJsonAsync(exchange, CollectionJson.ToAnswer(await ExecuteAsync(exchange, NoChange, ReadNearby(exchange))));

    public static async Task ChangeAsync(Exchange exchange)
    {
        var prefersNearby = ReadNearby(exchange);
        var change = CollectionJson.ReadChange(await exchange.ReadContentAsync(CollectionPaths.MaxBodyBytes));
        await Reply.JsonAsync(exchange, CollectionJson.ToAnswer(await ExecuteAsync(exchange, change, prefersNearby)));
    }

    public static Task ReadIndexAsync(Exchange exchange) => ChangeIndexAsync(exchange, static _ => NoChange);

    public static async Task DeclareAsync(Exchange exchange)
    {
        var body = await exchange.ReadBodyAsync(CollectionPaths.MaxBodyBytes);
        await ChangeIndexAsync(exchange, index => new() { Creates = true, Declare = [CollectionJson.ReadIndex(body, index)] });
    }

    public static Task DropAsync(Exchange exchange) => ChangeIndexAsync(exchange, static index => new() { Drop = index });

    public static Task RebuildAsync(Exchange exchange) => ChangeIndexAsync(exchange, static index => new() { Rebuild = index });

    public static async Task VerifyAsync(Exchange exchange)
    {
        var (name, index) = CollectionTarget.Read(exchange);
        var page = await exchange.ExecuteAsync(new VerifyIndexRequest(name, index, ReadCursor(exchange.ReadQuery(Cursor), 0)), isWrite: false);
        await Reply.LongJsonAsync(exchange, CollectionJson.ToAnswer(page));
    }

    private static bool ReadNearby(Exchange exchange) => exchange.ReadQuery(Nearby).Flag(0, Nearby) ?? false;

    private static string? ReadCursor(QueryParameters query, int position) => query.NonEmpty(position) is { } text ? KeyText.Decode(text, Cursor) : null;

    private static async Task ChangeIndexAsync(Exchange exchange, Func<string, CollectionChange> changeOf)
    {
        exchange.ReadQuery();
        var (name, index) = CollectionTarget.Read(exchange);
        var change = changeOf(index);
        var info = (await ExecuteAsync(exchange, change, prefersNearby: false)).Require(index);

        // A program's declaration of a dropped index that is not unique is ignored, but this caller has asked for nothing else.
        await (info.Phase == IndexPhase.Dropped && change.Creates
            ? throw CollectionSchema.NotReady(name, index, info.Phase)
            : Reply.JsonAsync(exchange, CollectionJson.ToAnswer(info)));
    }

    private static ValueTask<CollectionStatus> ExecuteAsync(Exchange exchange, CollectionChange change, bool prefersNearby) => exchange.ExecuteAsync(
        new CollectionRequest(CollectionTarget.Read(exchange).Name, change) { PrefersNearby = prefersNearby }, isWrite: !ReferenceEquals(change, NoChange));
}
