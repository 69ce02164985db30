using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Locks;

/// <summary>Acquires a lock, and waits for it if necessary.</summary>
internal static class LockHandler
{
    private const int MaxBodyBytes = 16 * 1024;

    private static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(30);

    private static readonly Problem Lost = new(
        ProblemTypes.LockLost, $"The lock that was taken with this {HeaderNames.IdempotencyKey} has expired or was released. Take it again with a new key.");

    public static async Task TakeAsync(Exchange exchange)
    {
        var name = LockTarget.ReadName(exchange);
        var body = StrictBody.Read<AcquireLockBody>(await exchange.ReadBodyAsync(MaxBodyBytes, hasIdentity: true));
        var ttl = StrictBody.CheckRange(body.Ttl ?? DefaultTimeToLive, StoreLimits.MinLockTimeToLive, StoreLimits.MaxLockTimeToLive, "/ttl");
        var keyspace = exchange.Target.Keyspace ?? Placement.Keyspace.DefaultName;
        var request = new AcquireLockRequest(keyspace, name, ttl, exchange.Identity, exchange.Facade.Time)
        {
            Wait = StrictBody.CheckRange(body.Wait ?? TimeSpan.Zero, TimeSpan.Zero, exchange.Facade.Options.MaxTimeout, "/wait"),
            Permits = body.Permits is null or (>= 1 and <= StoreLimits.MaxLockPermits)
                ? body.Permits ?? 1
                : throw new MalformedJsonException($"The value must be a whole number from 1 to {StoreLimits.MaxLockPermits}.", "/permits"),
            Value = ReadValue(body),
            IsQueued = body.Queue == true,
            Confirms = exchange.Headers.ContainsKey(HeaderNames.IdempotencyKey),
            FindsHolder = true,
        };
        var reply = await exchange.CoordinateAsync(request, isWrite: true);
        var answer = new HeldLockAnswer(name, reply.Value, reply.Value.Fence, ttl);
        await (reply.Status switch
        {
            CoordinationStatus.Ok => Reply.JsonAsync(exchange, answer, StatusCodes.Status201Created),
            CoordinationStatus.Queued => Reply.JsonAsync(exchange, answer, StatusCodes.Status202Accepted),
            CoordinationStatus.Busy =>
                Reply.ProblemAsync(exchange, ProblemDetails.Of(new WriteResult(WriteStatus.LockHeld, Revision.None), null) with { Holder = reply.Holder }),
            _ => exchange.RefuseAsync(reply, Lost),
        });
    }

    private static byte[] ReadValue(AcquireLockBody body)
    {
        var (value, pointer) = body.Text is { Length: > 0 } text ? (Encoding.UTF8.GetBytes(text), "/text") : (body.Value ?? [], "/value");
        return body is { Text: not null, Value: not null }
            ? throw new MalformedJsonException("The value is given twice. Give either 'value' or 'text'.", "/text")
            : value.Length <= StoreLimits.MaxLockValueBytes ? value
            : throw new MalformedJsonException($"The value has {value.Length} bytes. At most {StoreLimits.MaxLockValueBytes} are allowed.", pointer);
    }
}
