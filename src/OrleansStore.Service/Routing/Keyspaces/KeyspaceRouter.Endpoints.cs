using System.Text;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>The client addresses of the datacenters. Each has a record in one bucket, which outlives the datacenter that wrote it.</content>
internal sealed partial class KeyspaceRouter
{
    private static readonly TimeSpan AnnounceTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The key prefix of the addresses. The name of the datacenter follows it.</summary>
    public static readonly byte[] EndpointPrefix = [.. "A{endpoints}"u8];

    public async ValueTask<StoreEndpoints> GetEndpointsAsync(RequestContext context, CancellationToken cancellationToken)
    {
        var map = _map;
        using var clock = StartClock(_client.Now, context, cancellationToken);
        var request = new ScanRequest(NamespaceId.System, EndpointPrefix, limit: ScanRequest.MaxLimit, consistency: ReadConsistency.Eventual);
        var page = await ReadPageAsync(map, map.BucketOf(NamespaceId.System, EndpointPrefix), request, context, clock);
        if (page.Status != ReadStatus.Found)
        {
            throw new StoreException(ErrorCode.Unavailable, "No replica of the bucket that stores the addresses responded in time.", isTransient: true);
        }

        // Skip the records that removed datacenters have left behind.
        var names = map.Topology.Datacenters.Select(static datacenter => datacenter.Name).ToHashSet(StringComparer.Ordinal);
        var known = page.Records.Select(
            static record => new DatacenterEndpoint(
                Encoding.UTF8.GetString(record.Key.Bytes.Span[EndpointPrefix.Length..]), Encoding.UTF8.GetString(record.Value.Span)));
        return new StoreEndpoints(_status.StoreId, Datacenter, [.. known.Where(endpoint => names.Contains(endpoint.Datacenter))]);
    }

    public async ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken)
    {
        var key = new StoreKey(NamespaceId.System, (byte[])[.. EndpointPrefix, .. Encoding.UTF8.GetBytes(Datacenter)]);
        var value = Encoding.UTF8.GetBytes(address.GetLeftPart(UriPartial.Authority));
        var map = _map;
        var bucket = map.BucketOf(key.Namespace, key.Bytes.Span);
        var context = new RequestContext(AnnounceTimeout, InternalPrincipal.Store);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        var known = await ReadAsync(map, bucket, key, ReadConsistency.Linearizable, context, clock);
        if (known.Status is not (ReadStatus.Found or ReadStatus.NotFound) || (known.Record is { } record && record.Value.Span.SequenceEqual(value)))
        {
            return known.Status == ReadStatus.Found;
        }

        var write = new PendingWrite(Transaction.Of(Operation.Put(key, value)), PlanFor(map, bucket, ReadConsistency.Linearizable), context, clock);
        return (await WriteInSessionAsync(write)).Result.Status == WriteStatus.Applied;
    }
}
