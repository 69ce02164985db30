using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Fronts;

namespace OrleansStore.Etcd.Members;

/// <summary>Describes the datacenters as the members of an etcd cluster. Like etcd, it also answers without a majority.</summary>
internal static class MemberHandler
{
    // Status is how an operator finds out that there is no leader, so it must answer within the timeouts of the tools.
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(2);

    public static async ValueTask<MemberListResponse> ListAsync(EtcdCall call, MemberListRequest _)
    {
        var members = await FindMembersAsync(call);
        var response = new MemberListResponse { Header = call.Header(Revision.None) };
        foreach (var (_, name, announced) in members)
        {
            var member = new Member { ID = FrontState.IdOf(name), Name = name, PeerURLs = { $"orleansstore://{name}" } };
            var own = name == call.Store.Datacenter && call.Http.Request is { Host.HasValue: true } request ? $"{request.Scheme}://{request.Host}" : null;
            if ((announced ?? own) is { } address)
            {
                member.ClientURLs.Add(address);
            }

            response.Members.Add(member);
        }

        return response;
    }

    public static async ValueTask<StatusResponse> StatusAsync(EtcdCall call, StatusRequest _)
    {
        var confirmed = await FrontKeyspace.ReadRevisionAsync(call.Store, ReadConsistency.Linearizable, Hurried(call), call.Ended);
        var hasLeader = confirmed != Revision.None;
        var status = await GetStatusAsync(call, "Status");
        var bucket = status.Bucket;

        // An etcd is never empty, and monitors divide by its size.
        var bytes = Math.Max(hasLeader ? await FrontKeyspace.MeasureAsync(call.Store, call.Ended) : 0, 1);
        return new StatusResponse
        {
            Header = call.Header(hasLeader ? confirmed : await call.ReadRevisionAsync(ReadConsistency.Eventual)),
            Version = EtcdLimits.Version,
            DbSize = bytes,
            DbSizeInUse = bytes,
            Leader = hasLeader && bucket.Leader is { } leader ? FrontState.IdOf(leader) : 0,
            RaftIndex = bucket.Commit.Value,
            RaftTerm = bucket.Term.Value,
            RaftAppliedIndex = bucket.Applied.Value,
            Errors = { AlarmsOf(call, status).Select(Alarms.Describe).Concat(hasLeader ? [] : [EtcdErrors.NoLeaderText]) },
        };
    }

    /// <summary>Lists the alarms. Disarming succeeds only for an alarm that has already ended.</summary>
    public static async ValueTask<AlarmResponse> AlarmAsync(EtcdCall call, AlarmRequest request)
    {
        if (request.Action is not (AlarmRequest.Types.AlarmAction.Get or AlarmRequest.Types.AlarmAction.Deactivate))
        {
            throw EtcdErrors.Unimplemented("raising an alarm. To take a datacenter out of service, use `ostore datacenter drain`");
        }

        var alarms = AlarmsOf(call, await GetStatusAsync(call, "Alarm")).Where(each => request.Alarm == AlarmType.None || each.Alarm == request.Alarm);
        var response = new AlarmResponse { Header = call.Header(await call.ReadRevisionAsync(ReadConsistency.Eventual)) };
        if (request.Action == AlarmRequest.Types.AlarmAction.Get)
        {
            response.Alarms.Add(alarms);
        }
        else if (alarms.FirstOrDefault(each => request.MemberID == 0 || each.MemberID == request.MemberID) is { } active)
        {
            throw EtcdErrors.Of(
                StatusCode.FailedPrecondition, $"{Alarms.Describe(active)} cannot be disarmed. It ends with its cause, which `ostore status` shows");
        }

        return response;
    }

    /// <summary>Succeeds at once, because the store reclaims space by itself.</summary>
    public static ValueTask<DefragmentResponse> DefragmentAsync(EtcdCall call, DefragmentRequest _) =>
        new(new DefragmentResponse { Header = call.Header(Revision.None) });

    private static IEnumerable<AlarmMember> AlarmsOf(EtcdCall call, FrontStatus status) =>
        Alarms.Of(call.Front.MemberId, call.Store.Shortage is not null, call.Front.Store.Readiness, status);

    private static async ValueTask<IReadOnlyList<FrontMember>> FindMembersAsync(EtcdCall call)
    {
        try
        {
            return (await GetStatusAsync(call, "MemberList")).Members;
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unauthenticated && call.Context.Principal is Caller { Kind: CallerKind.Anonymous })
        {
            // Patroni lists the members before it logs in. It learns only the address that it has called.
            return [new FrontMember(DatacenterId.None, call.Store.Datacenter, Address: null)];
        }
    }

    private static ValueTask<FrontStatus> GetStatusAsync(EtcdCall call, string operation) =>
        call.Front.Keyspace.GetStatusAsync(FrontState.ProtocolName, operation, Hurried(call), call.Ended);

    private static RequestContext Hurried(EtcdCall call) =>
        call.Context with { Timeout = call.Context.Timeout < LeaderTimeout ? call.Context.Timeout : LeaderTimeout };
}
