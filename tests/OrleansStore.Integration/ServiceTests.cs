using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace OrleansStore.Integration;

/// <summary>The service registry in three processes.</summary>
[Trait("Category", "Slow")]
public sealed class ServiceTests
{
    private const string Flags = "--buckets 4 --check-networks 127.0.0.2/32";

    private static readonly (string, string) Patient = ("OrleansStore-Timeout", "50000");

    [Fact]
    public async Task Checks_AreTakenOverAndHandedBack_OnOrleans()
    {
        await using var store = await OrleansProcesses.StartAsync(static _ => Flags);
        await KillAndRestartAsync(store);
    }

    [Fact, Trait("Category", "Long")]
    public async Task Checks_AreTakenOverAndHandedBack_OnTheEmbeddedEngine()
    {
        await using var store = await Cluster.StartAsync(static _ => Flags);
        await KillAndRestartAsync(store);
    }

    private static async Task KillAndRestartAsync(ProcessGroup store)
    {
        using var service = new TcpListener(IPAddress.Parse("127.0.0.2"), 0);
        service.Start();

        // The query waits before the keyspace of the registry exists.
        var waiting = store.Clients[1].SendAsync("GET", "/v1/services/orders?index=1&wait=50s", null, Patient);
        await RegisterAsync(store.Clients[0], "a", $$"""{"port":1,"tcp":"{{service.LocalEndpoint}}","interval":"1s"}""");
        Assert.Contains("\"id\":\"a\"", (await waiting).Body, StringComparison.Ordinal);
        await RegisterAsync(store.Clients[1], "b", """{"port":2}""");
        await AwaitAsync(store.Clients[0], "a dc1 passing, b dc2 passing");
        await AwaitAsync(store.Clients[1], "b dc2 passing, a dc1 passing");

        await store[0].KillAsync();
        service.Stop();
        await AwaitAsync(store.Clients[1], "b dc2 passing, a dc1 critical");

        store.Start(0);
        await store[0].ReadyAsync(1);
        await Until.TrueAsync("dc1 runs its checks again", () => store[0].Output.Contains("dc1 now runs the health checks of dc1", StringComparison.Ordinal)
            || store[0].Errors.Contains("dc1 now runs the health checks of dc1", StringComparison.Ordinal));
        await AwaitAsync(store.Clients[0], "a dc1 critical, b dc2 passing");
    }

    private static async Task RegisterAsync(StoreClient client, string id, string body) => await Until.TrueAsync(
        $"{id} is registered", async () => (await client.TrySendAsync("PUT", $"/v1/services/orders/{id}", body))?.Status == HttpStatusCode.NoContent);

    private static async Task AwaitAsync(StoreClient client, string expected) => await Until.TrueAsync(expected, async () =>
        await client.TrySendAsync("GET", "/v1/services/orders") is { Status: HttpStatusCode.OK } answer
        && expected == string.Join(
            ", ", JsonNode.Parse(answer.Body)!["instances"]!.AsArray().Select(static each => $"{each!["id"]} {each["datacenter"]} {each["status"]}")));
}
