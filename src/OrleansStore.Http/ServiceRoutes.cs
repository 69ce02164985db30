using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using OrleansStore.Http.Services;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http;

/// <summary>The operations of the service registry, with the metadata of the OpenAPI document.</summary>
internal static class ServiceRoutes
{
    private const string Instance = "/v1/services/{name}/{id}";

    private static readonly ApiParameter Name = new("name", "The name of the service, percent-encoded. Case is ignored.", ApiLocation.Path);
    private static readonly ApiParameter Id = new("id", "The id of the instance, percent-encoded.", ApiLocation.Path);
    private static readonly ApiParameter Node = new("node", "The node of an instance that was registered through the Consul API.");

    private static readonly ApiParameter[] Waiting =
    [
        ApiParameter.Number("index", "The index of an earlier answer. The request waits until there is a change after it.", 0),
        new("wait", "With `index`: how long to wait before the unchanged state is returned. The default is `60s`, and the maximum `10m`."),
        new("consistency", "With `eventual`, this datacenter answers alone.", Schema: "'type':'string','enum':['linearizable','eventual']"),
    ];

    public static void Map(RouteGroup api, CancellationToken stopping)
    {
        var queries = new ServiceQueryHandler(stopping);
        api.Get("/v1/services", "listServices", queries.ListAsync, "Lists the services, and counts their instances by status.")
            .With(Waiting).Returns<ServicesAnswer>().Fails(KeyspaceDiffers);
        api.Get("/v1/services/{name}", "getService", queries.GetAsync, "Lists the instances of a service, those of the nearest datacenter first.")
            .WithDescription("An unknown service has no instances, so a request can wait for its first one.")
            .With([Name, ApiParameter.Flag("healthy", "Leaves out critical instances."), new("tag", "Leaves out instances without this tag."), .. Waiting])
            .Returns<ServiceAnswer>().Fails(KeyspaceDiffers);
        api.Put(Instance, "registerInstance", InstanceHandler.RegisterAsync, "Registers an instance of a service, or replaces it.")
            .With(Name, Id).Body(typeof(InstanceBody)).Returns(204, "Registered.").Fails(KeyspaceDiffers, QuotaExceeded, OutcomeUnknown);
        api.Delete(Instance, "deregisterInstance", InstanceHandler.DeregisterAsync, "Deregisters an instance.")
            .With(Name, Id, Node).Returns(204, "Deregistered.").Fails(NotFound, OutcomeUnknown);
        api.Post($"{Instance}/heartbeat", "sendHeartbeat", InstanceHandler.HeartbeatAsync, "Renews the time to live of an instance, and sets its status.")
            .With(Name, Id).Body(typeof(HeartbeatBody), isRequired: false).Returns(204, "Renewed.").Fails(NotFound, OutcomeUnknown);
        api.Put($"{Instance}/maintenance", "setMaintenance", InstanceHandler.SetMaintenanceAsync, "Takes an instance out of service, or puts it back.")
            .With(Name, Id, Node).Body(typeof(MaintenanceBody)).Returns(204, "The mode is set.").Fails(NotFound, OutcomeUnknown);
    }
}
