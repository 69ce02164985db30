using System.Buffers.Text;
using OrleansStore.Contract;
using OrleansStore.Http.Leases;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Listings;

/// <summary>Lists the locks or the leases of a keyspace, one page at a time. Listing renews none of them. An empty parameter counts as not given.</summary>
internal static class ListingHandler
{
    public static async Task ListLocksAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("limit", "cursor", Route.PrefixParameter);
        var (limit, position) = (query.Limit(0), ReadCursor(query[1], ListLocksRequest.IsPosition));
        ProblemException.ThrowIfAny(KeyText.TryReadBytes(query[2], Route.PrefixParameter, StoreLimits.MaxLockNameBytes, out var prefix));
        var page = await exchange.ExecuteAsync(new ListLocksRequest(prefix, position, limit, exchange.Facade.Time), isWrite: false);
        await AnswerAsync(exchange, page, HeldLockHandler.ToAnswer);
    }

    public static async Task ListLeasesAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("limit", "cursor");
        var (limit, position) = (query.Limit(0), ReadCursor(query[1], ListLeasesRequest.IsPosition));
        var page = await exchange.ExecuteAsync(new ListLeasesRequest(position, limit), isWrite: false);
        await AnswerAsync(exchange, page, static lease => new LeaseAnswer(lease.Id, LeaseHandler.Shown(lease.TimeToLive)));
    }

    private static Task AnswerAsync<T, TAnswer>(Exchange exchange, CoordinationPage<T> page, Func<T, TAnswer> toAnswer) => page.Status == ReadStatus.Found
        ? Reply.JsonAsync(exchange, new PageAnswer<TAnswer>([.. page.Items.Select(toAnswer)], page.Next is { } next ? Base64Url.EncodeToString(next) : null))
        : Reply.ProblemAsync(exchange, ProblemDetails.Of(page.Status, page.RetryAfter));

    /// <summary>Returns the position at which the page starts; empty for the first page.</summary>
    private static byte[] ReadCursor(string? text, Predicate<byte[]> isPosition)
    {
        var position = text is not null && Base64Url.IsValid(text, out var length) && length <= StoreLimits.MaxKeyBytes ? Base64Url.DecodeFromChars(text) : [];
        return string.IsNullOrEmpty(text) || isPosition(position)
            ? position
            : throw ProblemException.BadRequest("The cursor does not belong to this listing. Send the value of next from the previous page.");
    }
}
