using Microsoft.AspNetCore.Http;
using OrleansStore.Consul.Calls;
using OrleansStore.Consul.KeyValue;
using OrleansStore.Consul.Services;
using OrleansStore.Consul.Sessions;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul;

/// <summary>Every call that the front supports. It matches the raw path, because the server's routing would normalize keys.</summary>
internal static class ConsulRoutes
{
    private const string Root = "/v1/";
    private const string Get = "GET";
    private const string Put = "PUT";

    /// <summary>The first route that matches a path decides which methods the path has.</summary>
    public static IReadOnlyList<ConsulRoute> All { get; } =
    [
        new(Get, "kv/", KvHandler.GetAsync),
        new(Put, "kv/", KvHandler.PutAsync) { Guards = ConsulQuery.Guards },
        new("DELETE", "kv/", KvHandler.DeleteAsync) { Guards = ["cas"] },
        new(Put, "txn", TransactionHandler.RunAsync),

        new(Put, "session/create", SessionHandler.CreateAsync),
        new(Put, "session/destroy/", SessionHandler.DestroyAsync),
        new(Put, "session/renew/", SessionHandler.RenewAsync),
        new(Get, "session/info/", SessionHandler.GetAsync),
        new(Get, "session/node/", SessionHandler.ListOfNodeAsync),
        new(Get, "session/list", SessionHandler.ListAsync),

        new(Get, "health/service/", HealthHandler.GetServiceAsync) { HasFilter = true },
        new(Get, "health/checks/", HealthHandler.ListServiceChecksAsync) { HasFilter = true },
        new(Get, "health/node/", HealthHandler.ListNodeChecksAsync) { HasFilter = true },
        new(Get, "health/state/", HealthHandler.ListChecksInStateAsync) { HasFilter = true },

        new(Put, "catalog/register", CatalogHandler.RegisterAsync),
        new(Put, "catalog/deregister", CatalogHandler.DeregisterAsync),
        new(Get, "catalog/datacenters", CatalogHandler.ListDatacentersAsync),
        new(Get, "catalog/nodes", CatalogHandler.ListNodesAsync) { HasFilter = true },
        new(Get, "catalog/services", CatalogHandler.ListServicesAsync) { HasFilter = true },
        new(Get, "catalog/service/", CatalogHandler.GetServiceAsync) { HasFilter = true },
        new(Get, "catalog/node/", CatalogHandler.GetNodeAsync) { HasFilter = true },
        new(Get, "catalog/node-services/", CatalogHandler.ListNodeServicesAsync) { HasFilter = true },

        new(Put, "agent/service/register", AgentHandler.RegisterServiceAsync),
        new(Put, "agent/service/deregister/", AgentHandler.DeregisterServiceAsync),
        new(Put, "agent/service/maintenance/", AgentHandler.SetServiceMaintenanceAsync),
        new(Get, "agent/service/", AgentHandler.GetServiceAsync),
        new(Get, "agent/services", AgentHandler.ListServicesAsync) { HasFilter = true },
        new(Put, "agent/check/register", AgentHandler.RegisterCheckAsync),
        new(Put, "agent/check/deregister/", AgentHandler.DeregisterCheckAsync),
        new(Put, "agent/check/pass/", static call => AgentHandler.SetCheckAsync(call, CheckStatus.Passing)),
        new(Put, "agent/check/warn/", static call => AgentHandler.SetCheckAsync(call, CheckStatus.Warning)),
        new(Put, "agent/check/fail/", static call => AgentHandler.SetCheckAsync(call, CheckStatus.Critical)),
        new(Put, "agent/check/update/", AgentHandler.UpdateCheckAsync),
        new(Get, "agent/checks", AgentHandler.ListChecksAsync) { HasFilter = true },
        new(Put, "agent/maintenance", AgentHandler.SetNodeMaintenanceAsync),
        new(Get, "agent/health/service/id/", static call => AgentHandler.GetHealthAsync(call, byName: false)),
        new(Get, "agent/health/service/name/", static call => AgentHandler.GetHealthAsync(call, byName: true)),

        new(Get, "agent/self", StatusHandler.GetSelfAsync),
        new(Get, "agent/members", StatusHandler.ListMembersAsync),
        new(Get, "operator/raft/configuration", StatusHandler.GetRaftConfigurationAsync),
        new(Get, "acl/token/self", TokenHandler.GetSelfAsync),
        new(Get, "status/leader", StatusHandler.GetLeaderAsync) { IsPublic = true },
        new(Get, "status/peers", StatusHandler.ListPeersAsync) { IsPublic = true },
    ];

    /// <summary>Finds the route of a request, and the encoded argument at the end of its path.</summary>
    /// <exception cref="ConsulException">The front has no such call.</exception>
    public static (ConsulRoute Route, string Argument) Find(string method, ReadOnlySpan<char> path)
    {
        if (!path.StartsWith(Root, StringComparison.Ordinal))
        {
            throw ConsulException.NotFound($"This is the Consul API of OrleansStore. Its paths begin with {Root}.");
        }

        string? matched = null;
        path = path[Root.Length..];

        // Consul redirects this path to the root of the keys. Only reads get that here, so that a missing slash cannot delete all keys.
        path = path is "kv" && method == Get ? "kv/" : path;
        foreach (var route in All)
        {
            if (route.Matches(path) && route.Path == (matched ??= route.Path) && route.Method == method)
            {
                return (route, path[route.Path.Length..].ToString());
            }
        }

        // Not 404, which clients take for an empty result.
        throw matched is null
            ? new ConsulException(StatusCodes.Status501NotImplemented, "OrleansStore does not support this part of the Consul API. Nothing was changed.")
            : new ConsulException(StatusCodes.Status405MethodNotAllowed, $"method {method} not allowed")
            {
                Allow = string.Join(',', All.Where(route => route.Path == matched).Select(static route => route.Method)),
            };
    }
}
