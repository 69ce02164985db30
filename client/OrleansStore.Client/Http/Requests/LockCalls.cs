using System.Net;
using System.Text;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for locks.</summary>
internal static class LockCalls
{
    /// <summary>Acquires a lock or joins its wait queue.</summary>
    public static JsonWriteCall<LockPlace> Take(StoreKey name, LockOptions options, bool waits, WriteTicket ticket)
    {
        var request = new AcquireLockBody(
            options.TimeToLive, Queue: waits, Permits: options.Permits, Value: options.Value.Length > 0 ? Encoding.UTF8.GetBytes(options.Value) : null);
        return new(
            new("lock", HttpMethod.Post, PathOf(name), ContractJson.Write(request)) { Statuses = [HttpStatusCode.Created, HttpStatusCode.Accepted] },
            ticket,
            static (status, body) => new LockPlace(ContractJson.Read<HeldLockAnswer>(body).Lock, status == HttpStatusCode.Created));
    }

    /// <summary>Sends a keep-alive for a holder or a waiter.</summary>
    public static JsonCall<LockStanding> Keep(LockToken token) => new(
        new("lock-keep-alive", HttpMethod.Post, $"{PathOf(token.Name)}/keep-alive?lock={token}") { Statuses = [HttpStatusCode.OK, HttpStatusCode.Accepted] },
        static (status, _) => status == HttpStatusCode.OK ? LockStanding.Held : LockStanding.Waiting)
    {
        ExpectedError = (ErrorCode.LockLost, static _ => LockStanding.Lost),
    };

    public static JsonWriteCall<bool> Release(LockToken token, WriteTicket ticket) =>
        new(new("unlock", HttpMethod.Delete, $"{PathOf(token.Name)}?lock={token}") { Statuses = [HttpStatusCode.NoContent] }, ticket, static (_, _) => true);

    /// <summary>Reads the holder of a lock. The result is null if the lock is free.</summary>
    public static JsonCall<LockInfo?> Find(StoreKey name) =>
        new(new("lock-state", HttpMethod.Get, PathOf(name)), static (_, body) => ToInfo(ContractJson.Read<LockStateAnswer>(body)))
        {
            ExpectedError = (ErrorCode.NotFound, static _ => null),
        };

    public static JsonCall<(IReadOnlyList<ListedLock> Items, string? Next)> List(ReadOnlyMemory<byte> prefix, string? cursor) => new(
        new("list-locks", HttpMethod.Get, $"/v1/locks?prefix={PercentEncoding.Encode(prefix.Span)}&cursor={cursor}"),
        static (_, body) => ContractJson.Read<PageAnswer<LockStateAnswer>>(body).Select(static item => new ListedLock(item.Name, ToInfo(item))));

    // Slashes in the name are escaped, because more path segments may follow.
    private static string PathOf(StoreKey name) => "/v1/locks/" + PercentEncoding.Encode(name.Bytes.Span).Replace("/", "%2F", StringComparison.Ordinal);

    private static LockInfo ToInfo(LockStateAnswer state) =>
        new(state.Holder.Value, Encoding.UTF8.GetString(state.Value), state.Since.ToOffset(), state.Holders, state.Waiters);
}
