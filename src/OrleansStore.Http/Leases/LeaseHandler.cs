using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Leases;

/// <summary>Grants, keeps alive, shows and revokes a lease.</summary>
internal static class LeaseHandler
{
    private const int MaxBodyBytes = 1024;

    private static readonly Problem Ended = new(ProblemTypes.NotFound, "The lease does not exist. It has ended, or was never granted.");

    public static async Task GrantAsync(Exchange exchange)
    {
        var ttl = StrictBody.Read<GrantLeaseBody>(await exchange.ReadBodyAsync(MaxBodyBytes, hasIdentity: true)).Ttl;
        StrictBody.CheckRange(ttl, StoreLimits.MinLeaseTimeToLive, StoreLimits.MaxLeaseTimeToLive, "/ttl");
        var reply = await exchange.CoordinateAsync(new GrantLeaseRequest(ttl, exchange.Identity), isWrite: true);
        await (reply.Status == CoordinationStatus.Ok
            ? Reply.JsonAsync(exchange, new LeaseAnswer(reply.Value, ttl), StatusCodes.Status201Created)
            : exchange.RefuseAsync(reply));
    }

    /// <summary>Handles a keep-alive from the owner of a lease. An ended lease is a normal response, not an error.</summary>
    public static async Task KeepAliveAsync(Exchange exchange)
    {
        await UnreadBody.LeaveAsync(exchange, exchange.Facade.Options.DrainLimitBytes);
        var lease = LeaseTarget.Read(exchange);
        var reply = await exchange.CoordinateAsync(new KeepLeaseRequest(lease), isWrite: false);
        await (reply.Status == CoordinationStatus.Failed ? exchange.RefuseAsync(reply) : Reply.JsonAsync(exchange, ToAnswer(lease, reply.Value)));
    }

    /// <summary>Shows a lease and its keys. This does not count as a keep-alive.</summary>
    public static async Task ShowAsync(Exchange exchange)
    {
        var lease = LeaseTarget.Read(exchange);
        var reply = await exchange.CoordinateAsync(new GetLeaseRequest(lease), isWrite: false);
        await (reply.Value is { } state
            ? Reply.JsonAsync(exchange, new LeaseStateAnswer(
                lease, Shown(state.TimeToLive), state.Remaining?.TotalSeconds, state.KeyCount,
                [.. state.Keys.Where(static key => key.Namespace == NamespaceId.Default)]))
            : exchange.RefuseAsync(reply, Ended));
    }

    public static async Task RevokeAsync(Exchange exchange)
    {
        var lease = LeaseTarget.Read(exchange);
        ProblemException.ThrowIfAny(RequestHeaders.ReadIdentity(exchange));
        var reply = await exchange.CoordinateAsync(new RevokeLeaseRequest(lease, exchange.Identity), isWrite: true);
        await (reply.Status == CoordinationStatus.Ok ? Reply.NoContentAsync(exchange) : exchange.RefuseAsync(reply, Ended));
    }

    /// <summary>Returns the result of a keep-alive.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="timeToLive">The renewed time to live; zero if the lease has ended, null if its state is unknown.</param>
    public static KeptLeaseAnswer ToAnswer(LeaseId lease, TimeSpan? timeToLive) =>
        new(lease, timeToLive > TimeSpan.Zero ? Shown(timeToLive.Value) : null, timeToLive?.TotalSeconds);

    /// <summary>Limits a time to live to the longest duration that clients parse. A lease of etcd or Consul can be longer.</summary>
    public static TimeSpan Shown(TimeSpan timeToLive) => timeToLive < StoreLimits.MaxLeaseTimeToLive ? timeToLive : StoreLimits.MaxLeaseTimeToLive;
}
