using Grpc.Core;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd;

/// <summary>The methods of etcd that the front refuses with the code 12. Each error names the command that does the job in this store.</summary>
internal static class UnsupportedMethods
{
    public static readonly IReadOnlyList<EtcdMethod> All =
    [
        Refuse("Maintenance", "Snapshot", "Use `ostore backup create`, or `ostore export` for one keyspace", "maintenance/snapshot") with { IsStream = true },
        Refuse("Maintenance", "Hash", "Use HashKV to compare the members, and `ostore status` to see damage"),
        Refuse("Maintenance", "MoveLeader", "Use `ostore bucket transfer 0 --keyspace KEYSPACE --to DATACENTER`", "maintenance/transfer-leadership"),
        Refuse("Maintenance", "Downgrade", "Use `ostore upgrade status` to see whether the previous release can still run", "maintenance/downgrade"),
        Refuse("Cluster", "MemberAdd", "Use `ostore datacenter add`", "cluster/member/add"),
        Refuse("Cluster", "MemberRemove", "Use `ostore datacenter drain`, and then `ostore datacenter remove`", "cluster/member/remove"),
        Refuse("Cluster", "MemberUpdate", "Use `ostore datacenter set`", "cluster/member/update"),
        Refuse("Cluster", "MemberPromote", "A new datacenter becomes a voter by itself; `ostore datacenter list` shows its state", "cluster/member/promote"),
    ];

    private static EtcdMethod Refuse(string service, string name, string advice, params string[] paths)
    {
        var status = EtcdErrors.Unimplemented($"{name}. {advice}").Status;
        var bytes = Marshallers.Create<byte[]>(static message => message, static message => message);
        return new(
            paths,
            IsStream: false,
            grpc => grpc.AddDuplexStreamingMethod(
                new Method<byte[], byte[]>(MethodType.DuplexStreaming, $"etcdserverpb.{service}", name, bytes, bytes),
                [],
                (_, _, _, _) => throw new RpcException(status)),
            (_, _) => Task.FromException(new RpcException(status)));
    }
}
