using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Services;
using OrleansStore.Consul.Sessions;
using OrleansStore.Discovery;
using OrleansStore.Service.Fronts;

namespace OrleansStore.Consul;

/// <summary>Serves <c>/v1/status</c>, the members, and what an agent reports about itself. Each datacenter appears as one server.</summary>
internal static class StatusHandler
{
    /// <summary>The release of Consul with which the answers were compared. Clients choose their calls by it.</summary>
    private const string ConsulVersion = "1.7.3";

    private const int DefaultPort = 8500;

    // The states of a member in Consul's gossip protocol.
    private const int Alive = 1;
    private const int Failed = 4;

    public static async Task GetLeaderAsync(ConsulCall call)
    {
        var status = await ReadAsync(call);
        await call.SendJsonAsync(status.Members.Where(member => member.Name == status.Bucket.Leader).Select(AddressOf).FirstOrDefault(""));
    }

    public static async Task ListPeersAsync(ConsulCall call) => await call.SendJsonAsync((await ReadAsync(call)).Members.Select(AddressOf));

    public static async Task ListMembersAsync(ConsulCall call)
    {
        var servers = await call.Registry.ListServersAsync(call.Enter(isWrite: false), call.Aborted);
        var isWan = call.Query.Flag("wan");
        await call.SendJsonAsync(servers.Select(server => new
        {
            Name = ServerEntries.NodeNameOf(server.Datacenter) + (isWan ? $".{server.Datacenter}" : ""),
            Addr = server.Address?.IdnHost ?? server.Datacenter,
            Port = server.Address?.Port ?? DefaultPort,
            Tags = new { role = "consul", dc = server.Datacenter, build = ConsulVersion },
            Status = server.IsReachable ? Alive : Failed,
        }));
    }

    /// <summary>Describes the group of the keyspace's bucket. A datacenter without a replica of it is no voter.</summary>
    public static async Task GetRaftConfigurationAsync(ConsulCall call)
    {
        var status = await ReadAsync(call);
        var servers = status.Members.Select(member => new
        {
            ID = member.Name,
            Node = ServerEntries.NodeNameOf(member.Name),
            Address = AddressOf(member),
            Leader = member.Name == status.Bucket.Leader,
            Voter = status.Bucket.Replicas.Contains(member.Name),
        });
        await call.SendJsonAsync(new { Servers = servers, Index = status.Bucket.Commit.Value });
    }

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
        call.Front.Keyspace.GetPublicStatusAsync(ServiceRegistry.Protocol, call.Operation, call.Enter(isWrite: false), call.Aborted);

    // A datacenter that has no Consul port, or listens on all addresses, has announced none.
    private static string AddressOf(FrontMember member) =>
        Uri.TryCreate(member.Address, UriKind.Absolute, out var address) ? $"{address.Host}:{address.Port}" : $"{member.Name}:{DefaultPort}";
}
