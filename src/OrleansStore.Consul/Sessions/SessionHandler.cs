using OrleansStore.Consul.Calls;
using OrleansStore.Http.Problems;
using OrleansStore.Service.Requests;

namespace OrleansStore.Consul.Sessions;

/// <summary>Serves <c>/v1/session</c>.</summary>
internal static class SessionHandler
{
    public static async Task CreateAsync(ConsulCall call)
    {
        var spec = SessionSpec.Read(await call.ReadFieldsAsync(), call.Node.Name);
        if (!IsOnNode(spec, call.Node.Name) && (await call.Registry.GetNodeAsync(spec.Node, default, call.Enter(isWrite: false), call.Aborted)).Value is null)
        {
            throw ConsulException.Failed("Missing node registration");
        }

        var grant = new GrantLocalLeaseRequest(spec.ToLease())
        {
            Records = id => [Operation.Put(SessionIds.DescriptionOf(id), spec.ToBytes(), owner: id.Owner)],
        };
        var reply = await call.ExecuteAsync(grant, isWrite: true);
        var session = reply.Status == CoordinationStatus.Ok ? reply.Value : throw FailureOf(reply);
        await TieToChecksAsync(call, spec, session);
        await call.SendJsonAsync(new { ID = SessionIds.Format(session) });
    }

    public static async Task DestroyAsync(ConsulCall call)
    {
        var reply = await call.ExecuteAsync(new RevokeLeaseRequest(ReadId(call), default), isWrite: true);
        await call.SendJsonAsync(reply.Status is CoordinationStatus.Ok or CoordinationStatus.NotFound ? true : throw FailureOf(reply));
    }

    public static async Task RenewAsync(ConsulCall call)
    {
        var session = ReadId(call);
        var reply = await call.ExecuteAsync(new KeepLeaseRequest(session), isWrite: false);
        var description = reply.Status switch
        {
            CoordinationStatus.Ok => await call.ReadKeyAsync(SessionIds.DescriptionOf(session)),
            CoordinationStatus.NotFound => null,
            _ => throw FailureOf(reply),
        };
        await SendAsync(call, [description ?? throw ConsulException.NotFound($"Session id '{SessionIds.Format(session)}' not found")]);
    }

    public static async Task GetAsync(ConsulCall call) =>
        await SendAsync(call, await call.ReadKeyAsync(SessionIds.DescriptionOf(ReadId(call))) is { } description ? [description] : []);

    public static async Task ListAsync(ConsulCall call) => await SendAsync(call, await call.ReadRangeAsync(SessionIds.Descriptions, includeValues: true));

    public static async Task ListOfNodeAsync(ConsulCall call)
    {
        var node = call.ReadArgument("node name");
        var all = await call.ReadRangeAsync(SessionIds.Descriptions, includeValues: true);
        await SendAsync(call, [.. all.Where(description => IsOnNode(SessionSpec.Of(description), node))]);
    }

    private static bool IsOnNode(SessionSpec spec, string node) => spec.Node.Equals(node, StringComparison.OrdinalIgnoreCase);

    private static LeaseId ReadId(ConsulCall call) =>
        SessionIds.Parse(call.ReadArgument("session")) ?? throw ConsulException.Failed("failed session lookup: the id must be a UUID of 36 characters");

    // The caller learns the id only if this succeeds, so a session whose removal fails holds no key.
    private static async Task TieToChecksAsync(ConsulCall call, SessionSpec spec, LeaseId session)
    {
        if (spec.ListRegisteredChecks() is not { IsEmpty: false } checks)
        {
            return;
        }

        try
        {
            if (await call.Registry.TieSessionAsync(spec.Node, checks, session, call.Context, CancellationToken.None) is { } reason)
            {
                throw ConsulException.Failed(reason);
            }
        }
        catch (Exception exception) when (exception is ConsulException or StoreException)
        {
            await (await call.OpenAsync()).ExecuteAsync(new RevokeLeaseRequest(session, default), call.Context, CancellationToken.None);
            throw;
        }
    }

    private static Task SendAsync(ConsulCall call, IReadOnlyList<StoreRecord> descriptions) =>
        call.HoldAsync(descriptions, () => call.SendJsonAsync(descriptions.Select(Describe)));

    private static object Describe(StoreRecord description)
    {
        var spec = SessionSpec.Of(description);
        return new
        {
            ID = SessionIds.HolderOf(description),
            spec.Name,
            spec.Node,
            LockDelay = spec.LockDelay.Ticks * TimeSpan.NanosecondsPerTick,
            spec.Behavior,
            TTL = spec.TimeToLive,
            Checks = spec.NodeChecks,
            spec.NodeChecks,
            ServiceChecks = spec.ServiceChecks.IsEmpty ? null : spec.ServiceChecks.Select(static id => new { ID = id }),
            CreateIndex = description.CreateRevision.Value,
            ModifyIndex = description.ModifyRevision.Value,
        };
    }

    private static ProblemException FailureOf<T>(CoordinationReply<T> reply) =>
        new(reply.Write is { } write ? ProblemDetails.Of(write, shortage: null) : ProblemDetails.Of(reply.Read!.Status, reply.Read.RetryAfter));
}
