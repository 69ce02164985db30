using System.Text;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Fronts;

/// <summary>The addresses at which the silos serve one keyspace over one protocol.</summary>
/// <remarks>They are system records of the default keyspace, so announcing an address does not create the front's keyspace or change its revision.</remarks>
/// <param name="store">The service of the default keyspace; not owned.</param>
/// <param name="protocol">The protocol, in lower case.</param>
/// <param name="keyspace">The name of the keyspace.</param>
internal sealed class FrontAddresses(IStoreService store, string protocol, string keyspace)
{
    private static readonly TimeSpan AnnounceTimeout = TimeSpan.FromSeconds(5);

    // The name of the silo follows it.
    private readonly byte[] _prefix = Encoding.UTF8.GetBytes($"A{{fronts}}{protocol}/{keyspace}/");

    /// <summary>Publishes the address of this silo, unless the store already has it.</summary>
    /// <returns>False if it could not be stored now.</returns>
    public async ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken)
    {
        var silo = (store as StoreRouter)?.DefaultKeyspace.Routes.Silo ?? store.Datacenter;
        var key = new StoreKey(NamespaceId.System, (byte[])[.. _prefix, .. Encoding.UTF8.GetBytes(silo)]);

        // Clients of etcd need the port even if it is the default of the scheme.
        var value = Encoding.UTF8.GetBytes(address.GetComponents(UriComponents.Scheme | UriComponents.HostAndPort, UriFormat.UriEscaped));
        var context = new RequestContext(AnnounceTimeout, InternalPrincipal.Store);
        try
        {
            var known = (await store.ReadAsync(key, ReadConsistency.Linearizable, context, cancellationToken)).Result;
            return known.Status is ReadStatus.Found or ReadStatus.NotFound
                && ((known.Record is { } record && record.Value.Span.SequenceEqual(value))
                    || (await store.WriteAsync(Transaction.Of(Operation.Put(key, value)), default, context, cancellationToken)).Result.Status
                    == WriteStatus.Applied);
        }
        catch (StoreException refusal) when (refusal.IsTransient)
        {
            return false;
        }
    }

    /// <summary>Returns the addresses by the name of the silo, from the nearest replica. The principal must be the store's own.</summary>
    /// <exception cref="StoreException">No replica responded; transient.</exception>
    public async ValueTask<Dictionary<string, string>> ListAsync(RequestContext context, CancellationToken cancellationToken)
    {
        var scan = new ScanRequest(NamespaceId.System, _prefix, limit: ScanRequest.MaxLimit, consistency: ReadConsistency.Eventual);
        var page = await store.ScanAsync(scan, context, cancellationToken);
        return page.Status == ReadStatus.Found
            ? page.Records.ToDictionary(record => Encoding.UTF8.GetString(record.Key.Bytes.Span[_prefix.Length..]), static record => record.GetText())
            : throw new StoreException(ErrorCode.Unavailable, "No replica of the bucket that stores the addresses responded in time.", isTransient: true);
    }
}
