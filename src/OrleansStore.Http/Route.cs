using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http;

/// <summary>A resource of the interface.</summary>
/// <param name="Id">Which one.</param>
/// <param name="Template">Its path, as documentation and metrics name it.</param>
/// <param name="Methods">Its methods, as <c>Allow</c> lists them.</param>
/// <param name="IsGuarded">Whether it takes part in admission: it uses the store and may be throttled.</param>
internal sealed record Route(RouteId Id, string Template, string Methods, bool IsGuarded)
{
    /// <summary>The path prefix before a key.</summary>
    public const string KeyPrefix = "/v1/kv/";

    /// <summary>The path prefix before a lock name.</summary>
    public const string LockPrefix = "/v1/locks/";

    /// <summary>The path suffix for keep-alives. A lock name with this ending must have its slash escaped.</summary>
    public const string KeepAliveSuffix = "/keep-alive";

    /// <summary>The path prefix before a lease id.</summary>
    public const string LeasePrefix = "/v1/leases/";

    /// <summary>The path for the keep-alives of many leases.</summary>
    private const string KeepAlivesPath = LeasePrefix + "keep-alive";

    /// <summary>The query parameter for a key prefix.</summary>
    public const string PrefixParameter = "prefix";

    /// <summary>The path prefix before a datacenter name.</summary>
    public const string DatacenterPrefix = "/v1/datacenters/";

    /// <summary>The path prefix before a keyspace name.</summary>
    public const string KeyspacePrefix = "/v1/keyspaces/";

    private const string ReadMethods = "GET, HEAD";

    private static readonly Route Unknown = new(RouteId.Unknown, "unknown", string.Empty, IsGuarded: false);
    private static readonly Route Key = new(RouteId.Key, "/v1/kv/{key}", "GET, HEAD, PUT, PATCH, DELETE", IsGuarded: true);
    private static readonly Route Scan = new(RouteId.Scan, "/v1/kv", "GET, HEAD, DELETE", IsGuarded: true);
    private static readonly Route Transaction = new(RouteId.Transaction, "/v1/txn", "POST", IsGuarded: true);
    private static readonly Route Outcomes = new(RouteId.Outcomes, "/v1/outcomes", "POST", IsGuarded: true);
    private static readonly Route Locks = new(RouteId.Locks, "/v1/locks", ReadMethods, IsGuarded: true);
    private static readonly Route Lock = new(RouteId.Lock, "/v1/locks/{name}", "GET, HEAD, POST, DELETE", IsGuarded: true);
    private static readonly Route LockKeepAlive = new(RouteId.LockKeepAlive, "/v1/locks/{name}/keep-alive", "POST", IsGuarded: true);
    private static readonly Route Leases = new(RouteId.Leases, "/v1/leases", "GET, HEAD, POST", IsGuarded: true);
    private static readonly Route Lease = new(RouteId.Lease, "/v1/leases/{id}", "GET, HEAD, DELETE", IsGuarded: true);
    private static readonly Route LeaseKeepAlive = new(RouteId.LeaseKeepAlive, "/v1/leases/{id}/keep-alive", "POST", IsGuarded: true);
    private static readonly Route LeasesKeepAlive = new(RouteId.LeasesKeepAlive, KeepAlivesPath, "POST", IsGuarded: true);
    private static readonly Route Watch = new(RouteId.Watch, "/v1/watch", "GET", IsGuarded: true);
    private static readonly Route Status = new(RouteId.Status, "/v1/status", ReadMethods, IsGuarded: false);
    private static readonly Route Endpoints = new(RouteId.Endpoints, "/v1/endpoints", ReadMethods, IsGuarded: true);
    private static readonly Route Version = new(RouteId.Version, "/v1/version", ReadMethods, IsGuarded: false);
    private static readonly Route FinalizeVersion = new(RouteId.FinalizeVersion, "/v1/version/finalize", "POST", IsGuarded: true);
    private static readonly Route Topology = new(RouteId.Topology, "/v1/topology", ReadMethods, IsGuarded: false);
    private static readonly Route DatacenterChange = new(RouteId.DatacenterChange, "/v1/datacenters/{name}/{change}", "POST", IsGuarded: true);
    private static readonly Route Operation = new(RouteId.Operation, "/v1/operations/{id}", ReadMethods, IsGuarded: false);
    private static readonly Route Keyspaces = new(RouteId.Keyspaces, "/v1/keyspaces", ReadMethods, IsGuarded: true);
    private static readonly Route Keyspace = new(RouteId.Keyspace, "/v1/keyspaces/{name}", "GET, HEAD, PUT, DELETE", IsGuarded: true);
    private static readonly Route AdvanceRevisions = new(RouteId.AdvanceRevisions, "/v1/revisions/advance", "POST", IsGuarded: true);
    private static readonly Route Live = new(RouteId.Live, "/health/live", ReadMethods, IsGuarded: false);
    private static readonly Route Ready = new(RouteId.Ready, "/health/ready", ReadMethods, IsGuarded: false);
    private static readonly Route OkToStop = new(RouteId.OkToStop, "/health/ok-to-stop", ReadMethods, IsGuarded: false);
    private static readonly Route Metrics = new(RouteId.Metrics, "/metrics", ReadMethods, IsGuarded: false);
    private static readonly Route OpenApi = new(RouteId.OpenApi, "/openapi/v1.json", ReadMethods, IsGuarded: false);
    private static readonly Route Root = new(RouteId.Root, "/", ReadMethods, IsGuarded: false);

    /// <summary>All resources.</summary>
    public static IReadOnlyList<Route> All { get; } =
    [
        Key, Scan, Transaction, Outcomes, Locks, Lock, LockKeepAlive, Leases, Lease, LeaseKeepAlive, LeasesKeepAlive, Watch, Status, Endpoints,
        Version, FinalizeVersion, Topology, DatacenterChange, Operation, Keyspaces, Keyspace, AdvanceRevisions, Live, Ready, OkToStop, Metrics, OpenApi, Root
    ];

    /// <summary>Finds the resource that a target names. Paths are compared as they were sent, byte by byte.</summary>
    /// <param name="target">The target.</param>
    /// <param name="method">
    /// The method. Without a key in the query, GET scans the collection and DELETE with a prefix deletes from it. Other writes go to the key route, which
    /// reports the missing key.
    /// </param>
    public static Route Of(RequestTarget target, string method)
    {
        var path = target.Path;
        if (path.StartsWith(KeyPrefix, StringComparison.Ordinal))
        {
            return Key;
        }

        if (path.StartsWith(LockPrefix, StringComparison.Ordinal))
        {
            return path.EndsWith(KeepAliveSuffix, StringComparison.Ordinal) && path.Length > LockPrefix.Length + KeepAliveSuffix.Length ? LockKeepAlive : Lock;
        }

        if (path is KeepAlivesPath)
        {
            return LeasesKeepAlive;
        }

        if (path.StartsWith(LeasePrefix, StringComparison.Ordinal))
        {
            return path.EndsWith(KeepAliveSuffix, StringComparison.Ordinal) && path.Length > LeasePrefix.Length + KeepAliveSuffix.Length
                ? LeaseKeepAlive
                : Lease;
        }

        if (path.StartsWith(DatacenterPrefix, StringComparison.Ordinal))
        {
            return DatacenterChange;
        }

        if (path.StartsWith(KeyspacePrefix, StringComparison.Ordinal))
        {
            return path[KeyspacePrefix.Length..].Contains('/') ? Unknown : Keyspace;
        }

        if (path.StartsWith("/v1/operations/", StringComparison.Ordinal))
        {
            return Operation;
        }

        return path switch
        {
            "/v1/kv" => QueryParameters.Has(target.Query, KeyRequest.Base64Parameter)
                || method is "PUT" or "PATCH"
                || (method == "DELETE" && !QueryParameters.Has(target.Query, PrefixParameter)) ? Key : Scan,
            "/v1/txn" => Transaction,
            "/v1/outcomes" => Outcomes,
            "/v1/locks" => Locks,
            "/v1/leases" => Leases,
            "/v1/watch" => Watch,
            "/v1/status" => Status,
            "/v1/endpoints" => Endpoints,
            "/v1/version" => Version,
            "/v1/version/finalize" => FinalizeVersion,
            "/v1/topology" => Topology,
            "/v1/keyspaces" => Keyspaces,
            "/v1/revisions/advance" => AdvanceRevisions,
            "/health/live" => Live,
            "/health/ready" => Ready,
            "/health/ok-to-stop" => OkToStop,
            "/metrics" => Metrics,
            "/openapi/v1.json" => OpenApi,
            "/" => Root,
            _ => Unknown,
        };
    }
}
