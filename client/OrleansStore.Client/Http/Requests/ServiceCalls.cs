using System.Net;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls of the service registry. All of them are idempotent.</summary>
internal static class ServiceCalls
{
    private const string Services = "/v1/services";

    /// <summary>How long a query waits for a change. A datacenter that freezes is noticed after this time.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(15);

    private static readonly HttpStatusCode[] NoContent = [HttpStatusCode.NoContent];

    /// <summary>Lists the services; with an index, after waiting for a change.</summary>
    public static JsonCall<ServicesAnswer> List(ulong? index) => Query<ServicesAnswer>("list-services", Services, index);

    /// <summary>Reads a service; with an index, after waiting for a change.</summary>
    public static JsonCall<ServiceAnswer> Get(string name, ulong? index) => Query<ServiceAnswer>("get-service", $"{Services}/{Segment(name)}", index);

    public static JsonCall<bool> Register(string name, string id, InstanceBody body) =>
        new(new("register-service", HttpMethod.Put, PathOf(name, id), ContractJson.Write(body)) { Statuses = NoContent }, static (_, _) => true);

    public static JsonCall<bool> Deregister(string name, string id, string? node) =>
        Change(new("deregister-service", HttpMethod.Delete, PathOf(name, id) + QueryOf(node)));

    public static JsonCall<bool> Heartbeat(string name, string id, HeartbeatBody body) =>
        Change(new("service-heartbeat", HttpMethod.Post, $"{PathOf(name, id)}/heartbeat", ContractJson.Write(body)));

    public static JsonCall<bool> SetMaintenance(string name, string id, string? node, MaintenanceBody body) =>
        Change(new("service-maintenance", HttpMethod.Put, $"{PathOf(name, id)}/maintenance{QueryOf(node)}", ContractJson.Write(body)));

    private static JsonCall<T> Query<T>(string operation, string path, ulong? index) => new(
        new(operation, HttpMethod.Get, index is null ? path : $"{path}?index={index}&wait={ValueText.Format(Wait)}"),
        static (_, body) => ContractJson.Read<T>(body))
    {
        WorkTime = index is null ? TimeSpan.Zero : Wait,
    };

    private static JsonCall<bool> Change(JsonRequest request) =>
        new(request with { Statuses = NoContent }, static (_, _) => true) { ExpectedError = (ErrorCode.NotFound, static _ => false) };

    private static string PathOf(string name, string id) => $"{Services}/{Segment(name)}/{Segment(id)}";

    private static string QueryOf(string? node) => node is null ? "" : $"?node={Uri.EscapeDataString(node)}";

    // Proxies and URL parsers remove dot segments.
    private static string Segment(string text) => string.IsNullOrEmpty(text) || text is "." or ".."
        ? throw new ArgumentException("The name of a service and the id of an instance cannot be empty, '.' or '..'.")
        : Uri.EscapeDataString(text);
}
