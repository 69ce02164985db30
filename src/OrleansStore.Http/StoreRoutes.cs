using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Administration;
using OrleansStore.Http.Deletions;
using OrleansStore.Http.Keyspaces;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Leases;
using OrleansStore.Http.Listings;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Metrics;
using OrleansStore.Http.Observation;
using OrleansStore.Http.Outcomes;
using OrleansStore.Http.Routing;
using OrleansStore.Http.Scans;
using OrleansStore.Http.Transactions;
using OrleansStore.Http.Watches;

namespace OrleansStore.Http;

/// <summary>Every operation of the REST API. To add one, add a statement here.</summary>
internal static class StoreRoutes
{
    public static void Map(RouteGroup api, MetricCollector metrics, CancellationToken stopping)
    {
        var data = api with { IsPerKeyspace = true };
        MapKeys(data with { Tag = "keys" }, stopping);
        MapTransactions(data with { Tag = "transactions" });
        MapLocks(data with { Tag = "locks" });
        MapLeases(data with { Tag = "leases" });
        MapKeyspaces(api with { Tag = "keyspaces" });
        MapAdministration(api);
        MapMonitoring(api with { IsGuarded = false }, metrics, stopping);
    }

    private static void MapKeys(RouteGroup api, CancellationToken stopping)
    {
        api.Get("/v1/kv/{**key}", "getKey", ReadHandler.HandleAsync, "Reads a record.");
        api.Put("/v1/kv/{**key}", "putKey", WriteHandler.PutAsync, "Creates or replaces a record.");
        api.Map([HttpMethods.Patch], "/v1/kv/{**key}", "incrementKey", IncrementHandler.HandleAsync, "Adds to the decimal number in a record.");
        api.Delete("/v1/kv/{**key}", "deleteKey", WriteHandler.DeleteAsync, "Deletes a record.");
        api.Get("/v1/kv", "scan", ScanHandler.HandleAsync, "Lists keys in order, over all buckets.");
        api.Delete("/v1/kv", "deleteKeys", PrefixDeletionHandler.HandleAsync, "Deletes all records whose keys start with `prefix`.");
        api.Map([HttpMethods.Get], "/v1/watch", "watch", new WatchHandler(stopping).HandleAsync, "Streams the changes of a key or a range.");
    }

    private static void MapTransactions(RouteGroup api)
    {
        api.Post("/v1/txn", "transact", TransactionHandler.HandleAsync, "Runs an atomic transaction over any keys.");
        api.Post("/v1/outcomes", "getOutcome", OutcomeHandler.HandleAsync, "Finds out whether a write took effect.");
    }

    private static void MapLocks(RouteGroup api)
    {
        api.Get("/v1/locks", "listLocks", ListingHandler.ListLocksAsync, "Lists the locks that are held, shorter names first.");
        api.Get("/v1/locks/{**name}", "showLock", HeldLockHandler.ShowAsync, "Shows who holds a lock.");
        api.Post("/v1/locks/{**name}", "takeLock", LockHandler.TakeAsync, "Takes a lock, or waits for it.");
        api.Delete("/v1/locks/{**name}", "releaseLock", HeldLockHandler.ReleaseAsync, "Releases a lock, or takes it away from its holder.");
        api.Post("/v1/locks/{**name}/keep-alive", "keepLockAlive", HeldLockHandler.KeepAliveAsync, "Renews a lock, or an entry in its wait queue.");
    }

    private static void MapLeases(RouteGroup api)
    {
        api.Get("/v1/leases", "listLeases", ListingHandler.ListLeasesAsync, "Lists the leases in the order of their ids.");
        api.Post("/v1/leases", "grantLease", LeaseHandler.GrantAsync, "Creates a lease: a time to live that records of all buckets share.");
        api.Get("/v1/leases/{**id}", "showLease", LeaseHandler.ShowAsync, "Lists the records of a lease, without renewing it.");
        api.Delete("/v1/leases/{**id}", "revokeLease", LeaseHandler.RevokeAsync, "Ends a lease and deletes its records.");
        api.Post("/v1/leases/{**id}/keep-alive", "keepLeaseAlive", LeaseHandler.KeepAliveAsync, "Renews a lease.");
        api.Post("/v1/leases/keep-alive", "keepLeasesAlive", LeasesHandler.KeepAliveAsync, "Renews many leases; much cheaper than one request for each.");
    }

    private static void MapKeyspaces(RouteGroup api)
    {
        var each = api with { IsPerKeyspace = true };
        api.Get("/v1/keyspaces", "listKeyspaces", KeyspaceHandler.ListAsync, "Lists all keyspaces, `default` first.");
        api.Get("/v1/keyspaces/{name?}", "getKeyspace", KeyspaceHandler.ReadAsync, "Shows a keyspace.");
        api.Put("/v1/keyspaces/{name?}", "putKeyspace", KeyspaceHandler.PutAsync, "Creates or changes a keyspace.");
        api.Delete("/v1/keyspaces/{name?}", "deleteKeyspace", KeyspaceHandler.DeleteAsync, "Permanently deletes a keyspace and everything in it.");
        each.Post("/v1/revisions/advance", "advanceRevisions", RevisionsHandler.AdvanceAsync, "Advances the revisions of a keyspace after a restore.");
    }

    private static void MapAdministration(RouteGroup api)
    {
        api.Get("/v1/endpoints", "getEndpoints", EndpointsHandler.ReadAsync, "Lists the client addresses that the datacenters have announced.");
        api.Post("/v1/version/finalize", "finalizeVersion", VersionHandler.FinalizeAsync, "Ends an upgrade.");
        api.Post("/v1/datacenters/{**name}/{change}", "changeDatacenter", TopologyHandler.ChangeAsync, "Adds, drains, resumes or removes a datacenter.");
    }

    // These routes answer even when the store is overloaded, and wake no bucket.
    private static void MapMonitoring(RouteGroup api, MetricCollector metrics, CancellationToken stopping)
    {
        var each = api with { IsPerKeyspace = true };
        each.Get("/v1/status", "getStatus", StatusHandler.HandleAsync, "Shows this datacenter's view of the store.");
        api.Get("/v1/version", "getVersion", VersionHandler.ReadAsync, "Shows the release of each datacenter, and whether a downgrade is possible.");
        api.Get("/v1/topology", "getTopology", TopologyHandler.ReadAsync, "Shows the datacenters and the progress of bucket moves.");
        api.Get("/v1/operations/{**id}", "getOperation", TopologyHandler.ReadOperationAsync, "Shows the progress of a change of the datacenters.");
        api.Get("/health/live", "getLive", HealthHandler.LiveAsync, "Checks that the process answers.");
        api.Get("/health/ready", "getReady", new HealthHandler(stopping).ReadyAsync, "Checks whether this datacenter should get requests.");
        api.Get("/health/ok-to-stop", "getOkToStop", StopHandler.HandleAsync, "Checks whether this datacenter can be stopped or replaced now.");
        api.Get("/metrics", "getMetrics", new MetricsHandler(metrics).HandleAsync, "Returns metrics in the Prometheus text format.");
        api.Get("/openapi/v1.json", "getOpenApi", OpenApiHandler.HandleAsync, "Returns this document.");
        api.Get("/", "getRoot", RootHandler.HandleAsync, "Names the service and links to the rest of the API.");
    }
}
