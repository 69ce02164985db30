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
        var bucket = (await GetStatusAsync(call, "Status")).Bucket;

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
            Errors = { new[] { hasLeader ? null : EtcdErrors.NoLeaderText, call.Store.Shortage is null ? null : "alarm:NOSPACE" }.OfType<string>() },
        };
    }

    /// <summary>Reports a shortage of disk space or memory in this datacenter. It ends by itself, so it cannot be raised or disarmed.</summary>
    public static async ValueTask<AlarmResponse> AlarmAsync(EtcdCall call, AlarmRequest request)
    {
        var isShort = call.Store.Shortage is not null;
        if (request.Action != AlarmRequest.Types.AlarmAction.Get && (isShort || request.Action != AlarmRequest.Types.AlarmAction.Deactivate))
        {
            throw EtcdErrors.Unimplemented("raising and disarming alarms. An alarm ends when space is available again");
        }

        var response = new AlarmResponse { Header = call.Header(await call.ReadRevisionAsync(ReadConsistency.Eventual)) };
        if (isShort && request.Alarm is AlarmType.None or AlarmType.Nospace)
        {
            response.Alarms.Add(new AlarmMember { MemberID = call.Front.MemberId, Alarm = AlarmType.Nospace });
        }

        return response;
    }

    /// <summary>Succeeds at once, because the store reclaims space by itself.</summary>
    public static ValueTask<DefragmentResponse> DefragmentAsync(EtcdCall call, DefragmentRequest _) =>
        new(new DefragmentResponse { Header = call.Header(Revision.None) });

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
