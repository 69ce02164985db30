using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Sessions;
using OrleansStore.Service.Fronts;

namespace OrleansStore.Consul;

/// <summary>Serves <c>/v1/status</c>, and what an agent reports about itself. Each datacenter appears as one server.</summary>
internal static class StatusHandler
{
    /// <summary>The release of Consul with which the answers were compared. Clients choose their calls by it.</summary>
    private const string ConsulVersion = "1.7.3";

    private const string Protocol = "consul";
    private const int DefaultPort = 8500;

    public static async Task GetLeaderAsync(ConsulCall call)
    {
        var status = await ReadAsync(call);
        await call.SendJsonAsync(status.Members.Where(member => member.Name == status.Bucket.Leader).Select(AddressOf).FirstOrDefault(""));
    }

    public static async Task ListPeersAsync(ConsulCall call) => await call.SendJsonAsync((await ReadAsync(call)).Members.Select(AddressOf));

    public static Task GetSelfAsync(ConsulCall call)
    {
        var datacenter = call.Exchange.Facade.Store.Datacenter;
        return call.SendJsonAsync(new
        {
            Config = new
            {
                Datacenter = datacenter,
                NodeName = call.Node.Name,
                NodeID = call.Node.Id,
                Server = false,
                Version = ConsulVersion,
                SessionTTLMin = SessionSpec.MinTimeToLive.Ticks * TimeSpan.NanosecondsPerTick,
            },
            Member = new { call.Node.Name, Addr = call.Node.Address, Tags = new { dc = datacenter, role = "node" } },
            Meta = call.Node.Metadata,
        });
    }

    private static ValueTask<FrontStatus> ReadAsync(ConsulCall call) =>
        call.Front.Keyspace.GetPublicStatusAsync(Protocol, call.Operation, call.Enter(isWrite: false), call.Aborted);

    // A datacenter that has no Consul port, or listens on all addresses, has announced none.
    private static string AddressOf(FrontMember member) =>
        Uri.TryCreate(member.Address, UriKind.Absolute, out var address) ? $"{address.Host}:{address.Port}" : $"{member.Name}:{DefaultPort}";
}
