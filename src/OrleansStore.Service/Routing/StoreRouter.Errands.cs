using System.Security.Claims;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing;

/// <content>Delivers outbox messages. They are routed like writes, but to a given bucket and without the limits for callers.</content>
public sealed partial class StoreRouter : IErrandCarrier
{
    private static readonly TimeSpan ErrandTimeout = TimeSpan.FromSeconds(5);

    // The principal of the store's internal requests.
    private static readonly ClaimsPrincipal Nobody = new(new ClaimsIdentity());

    /// <inheritdoc/>
    public async ValueTask<WriteResult> DeliverAsync(BucketId target, Transaction delivery, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(delivery);
        if (target.Keyspace != _map.Keyspace)
        {
            return FindKeyspace(target.Keyspace) is { } other
                ? await other.DeliverAsync(target, delivery, cancellationToken)
                : new WriteResult(WriteStatus.Unavailable, Revision.None);
        }

        var context = new RequestContext(ErrandTimeout, Nobody);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        return await _caller.CallAsync(
            PlanFor(_map, target, ReadConsistency.Linearizable), new WriteFate(delivery, default(RequestIdentity), _options), context, clock);
    }
}
