using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Leases;

/// <summary>Handles the keep-alives of many leases in one request, for processes that own many leases.</summary>
internal static class LeasesHandler
{
    // An id takes 35 bytes with its quotes and comma; the rest is for spaces.
    private const int MaxBodyBytes = 64 * 1024;

    public static async Task KeepAliveAsync(Exchange exchange)
    {
        var leases = StrictBody.Read<KeepAlivesBody>(await exchange.ReadBodyAsync(MaxBodyBytes)).Leases;
        var times = leases.Count is >= 1 and <= StoreLimits.MaxKeptLeases
            ? await exchange.ExecuteAsync(new KeepLeasesRequest([.. leases]), isWrite: false)
            : throw new MalformedJsonException(
                $"The request names {leases.Count} leases. It must name from 1 to {StoreLimits.MaxKeptLeases}.",
                leases.Count == 0 ? "" : $"/leases/{StoreLimits.MaxKeptLeases}");
        await (times.All(static time => time is null)
            ? Reply.ProblemAsync(exchange, ProblemDetails.Of(ReadStatus.Unavailable, retryAfter: null))
            : Reply.JsonAsync(exchange, new KeptLeasesAnswer([.. leases.Zip(times, LeaseHandler.ToAnswer)])));
    }
}
