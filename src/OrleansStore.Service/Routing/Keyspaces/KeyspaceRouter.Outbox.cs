using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Delivers outbox messages. They are routed like writes, but to a given bucket and without the limits for callers.</content>
internal sealed partial class KeyspaceRouter : IErrandCarrier
{
    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromSeconds(5);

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

        var context = new RequestContext(DeliveryTimeout, InternalPrincipal.Store);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        return await _caller.CallAsync(
            PlanFor(_map, target, ReadConsistency.Linearizable), new WriteTracker(delivery, default(RequestIdentity), _options), context, clock);
    }
}
