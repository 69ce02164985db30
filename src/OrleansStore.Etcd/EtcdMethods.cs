using Grpc.AspNetCore.Server.Model;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.KeyValues;
using OrleansStore.Etcd.Leases;
using OrleansStore.Etcd.Members;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Etcd.Queues;
using OrleansStore.Etcd.Users;
using OrleansStore.Etcd.Watches;
using static OrleansStore.Etcd.MethodBinder;

namespace OrleansStore.Etcd;

/// <summary>Every method that the front serves, with its paths in the JSON gateway.</summary>
internal sealed class EtcdMethods : IServiceMethodProvider<CallRunner>
{
    public static readonly IReadOnlyList<EtcdMethod> All =
    [
        Unary<RangeRequest, RangeResponse>(RangeHandler.RangeAsync, CallKind.Short, "kv/range"),
        Unary<PutRequest, PutResponse>(KeyValueHandler.PutAsync, CallKind.Short, "kv/put"),
        Unary<DeleteRangeRequest, DeleteRangeResponse>(KeyValueHandler.DeleteAsync, CallKind.Short, "kv/deleterange"),
        Unary<TxnRequest, TxnResponse>(KeyValueHandler.TxnAsync, CallKind.Short, "kv/txn"),
        Unary<CompactionRequest, CompactionResponse>(KeyValueHandler.CompactAsync, CallKind.Short, "kv/compaction"),
        Duplex<Protocol.WatchRequest, WatchResponse>(WatchSession.RunAsync, "watch"),
        Unary<LeaseGrantRequest, LeaseGrantResponse>(LeaseHandler.GrantAsync, CallKind.Short, "lease/grant"),
        Unary<LeaseRevokeRequest, LeaseRevokeResponse>(LeaseHandler.RevokeAsync, CallKind.Short, "lease/revoke", "kv/lease/revoke"),
        Duplex<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(LeaseHandler.KeepAliveAsync, "lease/keepalive"),
        Unary<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>(LeaseHandler.TimeToLiveAsync, CallKind.Short, "lease/timetolive", "kv/lease/timetolive"),
        Unary<LeaseLeasesRequest, LeaseLeasesResponse>(LeaseHandler.ListAsync, CallKind.Short, "lease/leases", "kv/lease/leases"),
        Unary<LockRequest, LockResponse>(LockHandler.LockAsync, CallKind.Long, "lock/lock"),
        Unary<UnlockRequest, UnlockResponse>(LockHandler.UnlockAsync, CallKind.Short, "lock/unlock"),
        Unary<CampaignRequest, CampaignResponse>(ElectionHandler.CampaignAsync, CallKind.Long, "election/campaign"),
        Unary<ProclaimRequest, ProclaimResponse>(ElectionHandler.ProclaimAsync, CallKind.Short, "election/proclaim"),
        Unary<LeaderRequest, LeaderResponse>(ElectionHandler.LeaderAsync, CallKind.Short, "election/leader"),
        ServerStream<LeaderRequest, LeaderResponse>(ElectionHandler.ObserveAsync, "election/observe"),
        Unary<ResignRequest, ResignResponse>(ElectionHandler.ResignAsync, CallKind.Short, "election/resign"),
        Unary<MemberListRequest, MemberListResponse>(MemberHandler.ListAsync, CallKind.Public, "cluster/member/list"),
        Unary<StatusRequest, StatusResponse>(MemberHandler.StatusAsync, CallKind.Short, "maintenance/status"),
        Unary<AlarmRequest, AlarmResponse>(MemberHandler.AlarmAsync, CallKind.Short, "maintenance/alarm"),
        Unary<DefragmentRequest, DefragmentResponse>(MemberHandler.DefragmentAsync, CallKind.Short, "maintenance/defragment"),
        Unary<HashKVRequest, HashKVResponse>(HashHandler.HashAsync, CallKind.Short, "maintenance/hashkv", "maintenance/hash"),
        Unary<AuthenticateRequest, AuthenticateResponse>(LoginHandler.AuthenticateAsync, CallKind.Public, "auth/authenticate"),
        Unary<AuthStatusRequest, AuthStatusResponse>(LoginHandler.StatusAsync, CallKind.Public, "auth/status"),
        Unary<AuthEnableRequest, AuthEnableResponse>(LoginHandler.EnableAsync, CallKind.Short, "auth/enable"),
        Unary<AuthDisableRequest, AuthDisableResponse>(LoginHandler.DisableAsync, CallKind.Short, "auth/disable"),
        Unary<AuthUserAddRequest, AuthUserAddResponse>(UserHandler.AddAsync, CallKind.Short, "auth/user/add"),
        Unary<AuthUserGetRequest, AuthUserGetResponse>(UserHandler.GetAsync, CallKind.Short, "auth/user/get"),
        Unary<AuthUserListRequest, AuthUserListResponse>(UserHandler.ListAsync, CallKind.Short, "auth/user/list"),
        Unary<AuthUserDeleteRequest, AuthUserDeleteResponse>(UserHandler.DeleteAsync, CallKind.Short, "auth/user/delete"),
        Unary<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(UserHandler.ChangePasswordAsync, CallKind.Short, "auth/user/changepw"),
        Unary<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>(UserHandler.GrantAsync, CallKind.Short, "auth/user/grant"),
        Unary<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>(UserHandler.RevokeAsync, CallKind.Short, "auth/user/revoke"),
        Unary<AuthRoleAddRequest, AuthRoleAddResponse>(RoleHandler.AddAsync, CallKind.Short, "auth/role/add"),
        Unary<AuthRoleGetRequest, AuthRoleGetResponse>(RoleHandler.GetAsync, CallKind.Short, "auth/role/get"),
        Unary<AuthRoleListRequest, AuthRoleListResponse>(RoleHandler.ListAsync, CallKind.Short, "auth/role/list"),
        Unary<AuthRoleDeleteRequest, AuthRoleDeleteResponse>(RoleHandler.DeleteAsync, CallKind.Short, "auth/role/delete"),
        Unary<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>(RoleHandler.GrantAsync, CallKind.Short, "auth/role/grant"),
        Unary<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(RoleHandler.RevokeAsync, CallKind.Short, "auth/role/revoke"),
    ];

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<CallRunner> context)
    {
        foreach (var method in All.Concat(UnsupportedMethods.All))
        {
            method.BindGrpc(context);
        }
    }
}
