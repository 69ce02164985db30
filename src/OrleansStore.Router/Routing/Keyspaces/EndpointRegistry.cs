using System.Text;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Writes;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Stores and lists the client addresses of the silos. Safe for concurrent use.</summary>
/// <remarks>Each silo has one record, and all are in one bucket. A record remains when its silo stops.</remarks>
internal sealed class EndpointRegistry(RouterEnvironment environment, KeyspaceRoutes routes, BucketReader reader, BucketWriter writer)
{
    private static readonly TimeSpan AnnounceTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The key prefix of the addresses. The name of the silo follows it.</summary>
    public static readonly byte[] KeyPrefix = [.. "A{endpoints}"u8];

    public async ValueTask<StoreEndpoints> ListAsync(RequestContext context, CancellationToken cancellationToken)
    {
        var map = routes.Map;
        using var clock = environment.StartClock(context, cancellationToken);
        var request = new ScanRequest(NamespaceId.System, KeyPrefix, limit: ScanRequest.MaxLimit, consistency: ReadConsistency.Eventual);
        var page = await reader.ReadPartitionAsync(request, context, clock);
        if (page.Status != ReadStatus.Found)
        {
            throw new StoreException(ErrorCode.Unavailable, "No replica of the bucket that stores the addresses responded in time.", isTransient: true);
        }

        // The topology selects the records, because removed silos leave theirs behind. Silos behind one load balancer announce the same address.
        var topology = map.Topology;
        var addresses = page.Records.ToDictionary(
            static record => Encoding.UTF8.GetString(record.Key.Bytes.Span[KeyPrefix.Length..]), static record => record.GetText());
        var ranked = topology.Datacenters.SelectMany(datacenter => topology.SilosIn(datacenter.Id)
            .Where(silo => addresses.ContainsKey(silo.Name))
            .Select(silo => new DatacenterEndpoint(datacenter.Name, addresses[silo.Name]) { Silo = topology.HasSilos ? silo.Name : null })
            .DistinctBy(static endpoint => endpoint.Address)
            .Index());

        // Clients learn a limited number of addresses, so the datacenters take turns.
        var ordered = ranked.OrderBy(static each => each.Index).ThenBy(static each => each.Item.Datacenter, StringComparer.Ordinal);
        return new StoreEndpoints(environment.Status.StoreId, environment.Datacenter, [.. ordered.Select(static each => each.Item)]) { Silo = routes.Silo };
    }

    /// <summary>Stores the address of this silo if it has changed, and returns whether it is stored now.</summary>
    public async ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken)
    {
        var key = new StoreKey(NamespaceId.System, (byte[])[.. KeyPrefix, .. Encoding.UTF8.GetBytes(routes.Silo ?? environment.Datacenter)]);
        var value = Encoding.UTF8.GetBytes(address.GetLeftPart(UriPartial.Authority));
        var context = new RequestContext(AnnounceTimeout, InternalPrincipal.Store);
        using var clock = environment.StartClock(context, cancellationToken);
        var known = await routes.CallOwnerAsync(key, new ReadTracker(key, ReadConsistency.Linearizable, environment.Options), context, clock);
        if (known.Status is not (ReadStatus.Found or ReadStatus.NotFound) || (known.Record is { } record && record.Value.Span.SequenceEqual(value)))
        {
            return known.Status == ReadStatus.Found;
        }

        var write = new PendingWrite(Transaction.Of(Operation.Put(key, value)), routes.ToLeader(key), context, clock);
        return (await writer.WriteAsync(write, callersId: default)).Result.Status == WriteStatus.Applied;
    }
}
