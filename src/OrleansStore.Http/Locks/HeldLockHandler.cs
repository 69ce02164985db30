using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Locks;

/// <summary>Keeps alive, shows and releases a lock.</summary>
internal static class HeldLockHandler
{
    private static readonly Problem NotHeld = new(ProblemTypes.NotFound, "The lock is not held.");
    private static readonly Problem Lost = new(ProblemTypes.LockLost, "The lock expired or was released. Stop the work that it protects, and take it again.");

    /// <summary>Handles a keep-alive. A holder gets 200. A waiter gets 202 after a moment and must ask again, or 200 as soon as its turn comes.</summary>
    public static async Task KeepAliveAsync(Exchange exchange)
    {
        await UnreadBody.LeaveAsync(exchange, exchange.Facade.Options.DrainLimitBytes);
        var token = LockTarget.ReadToken(exchange.ReadQuery(LockTarget.TokenParameter)[0], LockTarget.ReadName(exchange));
        var reply = await exchange.CoordinateAsync(new KeepLockRequest(token), isWrite: false);
        var answer = new HeldLockAnswer(token.Name, token, token.Fence, reply.Value);
        await (reply.Status switch
        {
            CoordinationStatus.Ok => Reply.JsonAsync(exchange, answer),
            CoordinationStatus.Queued => Reply.JsonAsync(exchange, answer, StatusCodes.Status202Accepted),
            _ => exchange.RefuseAsync(reply, Lost),
        });
    }

    /// <summary>Shows the holder of a lock. This does not count as a keep-alive.</summary>
    public static async Task ShowAsync(Exchange exchange)
    {
        var listsQueue = exchange.ReadQuery("queue").Flag(0, "queue") == true;
        var reply = await exchange.CoordinateAsync(new GetLockRequest(LockTarget.ReadName(exchange)) { ListsQueue = listsQueue }, isWrite: false);
        await (reply.Value is { } state ? Reply.LongJsonAsync(exchange, ToAnswer(state)) : exchange.RefuseAsync(reply, NotHeld));
    }

    /// <summary>Releases a lock with its token, or takes it away from its holder.</summary>
    public static async Task ReleaseAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery(LockTarget.TokenParameter, "force", "fence");
        var name = LockTarget.ReadName(exchange);
        var (token, isForced) = (query[0] is { } text ? LockTarget.ReadToken(text, name) : (LockToken?)null, query[1] == "true");
        Revision? fence = ulong.TryParse(query[2], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? new Revision(number) : null;
        ProblemException.ThrowIfAny(
            query[1] is not (null or "true" or "false") ? Problem.BadRequest("force must be true or false.")
            : query[2] is not null && (fence is null || !isForced) ? Problem.BadRequest("fence must be the fencing token of a holder, and needs force=true.")
            : (token is null) != isForced ? Problem.BadRequest("Give either lock=TOKEN with the holder's token, or force=true.")
            : RequestHeaders.ReadIdentity(exchange));

        StoreRequest<CoordinationReply<bool>> request = token is { } held
            ? new ReleaseLockRequest(held, exchange.Identity)
            : new BreakLockRequest(name, fence, exchange.Identity, exchange.Facade.Time);
        var reply = await exchange.CoordinateAsync(request, isWrite: true);
        await (reply.Status switch
        {
            CoordinationStatus.Ok => Reply.NoContentAsync(exchange),
            CoordinationStatus.Lost when isForced =>
                exchange.RefuseAsync(reply, new(ProblemTypes.LockLost, $"The holder with fence {fence} no longer holds the lock. Nothing was changed.")),
            _ => exchange.RefuseAsync(reply, isForced ? NotHeld : Lost),
        });
    }

    public static LockStateAnswer ToAnswer(LockState state) =>
        new(state.First.Name, state.First.Fence, state.Value.ToArray(), state.Since, state.TimeToLive, state.Holders, state.Waiters)
        {
            Queue = state.Queue?
                .Select(static each => new LockQueueEntry(each.First.Fence, each.Holders > 0, each.Value.ToArray(), each.Since, each.TimeToLive)).ToList(),
        };
}
