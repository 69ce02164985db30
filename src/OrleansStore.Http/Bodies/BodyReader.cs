using System.Buffers;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;
using OrleansStore.Service.Admission;

namespace OrleansStore.Http.Bodies;

/// <summary>Reads a request body into an array of its own, within the bounds of length, memory and time.</summary>
internal static class BodyReader
{
    /// <summary>The response to a body that missed its deadline.</summary>
    public static readonly Problem TooSlow = new(
        ProblemTypes.Unavailable, $"The body did not arrive before the deadline. Nothing was changed. Retry with a longer {HeaderNames.Timeout}.");

    private static readonly Problem Evicted =
        Problem.Throttled("The server is out of memory for request bodies, and this body arrived too slowly. Nothing was changed. Retry later.");

    /// <summary>Reads the whole body.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="maxBytes">The longest body allowed.</param>
    /// <param name="timeout">How long the body may take, if that is not the rest of the timeout of the request.</param>
    /// <returns>The bytes, or the problem that prevented reading them. The caller owns the array.</returns>
    public static ValueTask<BodyResult> ReadAsync(Exchange exchange, int maxBytes, TimeSpan? timeout = null)
    {
        var declared = exchange.Http.Request.ContentLength;
        if (declared == 0 || !UnreadBody.CanExist(exchange))
        {
            exchange.Body.IsCompleted = true;
            return new ValueTask<BodyResult>(new BodyResult([], null));
        }

        if (declared > WorkKind.LargeWriteBytes && declared <= maxBytes
            && exchange.Facade.Store.Admission?.FindBacklog(exchange.Flow, exchange.Remaining) is { } backlog)
        {
            return new ValueTask<BodyResult>(new BodyResult([], Problem.Throttled(backlog)));
        }

        return declared > maxBytes
            ? new ValueTask<BodyResult>(new BodyResult([], Problem.ValueTooLarge(maxBytes)))
            : declared is { } length && TakeIfArrived(exchange, length) is { } whole ? new ValueTask<BodyResult>(new BodyResult(whole, null))
            : ReadAsync(exchange, (int?)declared, maxBytes, timeout ?? exchange.Remaining);
    }

    /// <summary>Returns a body that has arrived completely, and so needs neither a deadline nor a growing buffer. Otherwise it consumes nothing.</summary>
    private static byte[]? TakeIfArrived(Exchange exchange, long length)
    {
        var (reader, body) = (exchange.Http.Request.BodyReader, exchange.Body);
        body.IsStarted = true;
        if (!reader.TryRead(out var result))
        {
            return null;
        }

        if (result.IsCanceled || result.Buffer.Length != length || !body.TryTake(length))
        {
            reader.AdvanceTo(result.Buffer.Start);
            return null;
        }

        var bytes = result.Buffer.ToArray();
        reader.AdvanceTo(result.Buffer.End);
        (body.BytesRead, body.IsCompleted) = (length, true);
        return bytes;
    }

    // If the length is known, reading stops at the last byte. Otherwise it stops at the end of the body or when the limit is exceeded.
    private static async ValueTask<BodyResult> ReadAsync(Exchange exchange, int? declared, int maxBytes, TimeSpan timeout)
    {
        using var buffer = new BodyBuffer(exchange.Body, declared ?? maxBytes);
        using var reader = new TimedReader(exchange.Http.Request.BodyReader, exchange.Body, timeout, exchange.Facade.Time);
        while (true)
        {
            if (await reader.ReadAsync() is not { } result)
            {
                // The connection closes, because the rest of the body may still arrive.
                return Refused(exchange, (exchange.Body.IsEvicted ? Evicted : TooSlow) with { ClosesConnection = true });
            }

            var problem = buffer.Length + result.Buffer.Length > maxBytes ? Problem.ValueTooLarge(maxBytes)
                : buffer.TryAppend(result.Buffer) ? null
                : Problem.Throttled("The server is out of memory for request bodies. Nothing was changed. Retry later.");
            reader.AdvanceTo(result.Buffer);
            exchange.Body.IsCompleted = buffer.Length == declared || result.IsCompleted;
            if (problem is not null)
            {
                return Refused(exchange, problem);
            }

            if (buffer.Length < declared && result.IsCompleted)
            {
                return Refused(exchange, Problem.BadRequest("The body is shorter than its Content-Length.") with { ClosesConnection = true });
            }

            if (exchange.Body.IsCompleted)
            {
                return new BodyResult(buffer.Take(), null);
            }
        }
    }

    // The buffer is freed when reading ends, so its budget can be released before the response is sent.
    private static BodyResult Refused(Exchange exchange, Problem problem)
    {
        exchange.Body.Release();
        return new BodyResult([], problem);
    }
}
