using System.Collections.Immutable;
using OrleansStore.Consul.Calls;
using OrleansStore.Http.Problems;
using OrleansStore.Service.Requests;

namespace OrleansStore.Consul.Sessions;

/// <summary>Serves <c>/v1/session</c>.</summary>
internal static class SessionHandler
{
    private const int SessionsPerWrite = 500;

    public static async Task CreateAsync(ConsulCall call)
    {
        var spec = SessionSpec.Read(await call.ReadFieldsAsync(), call.Node.Name);
        var grant = new GrantLocalLeaseRequest(spec.ToLease())
        {
            Records = id => [Operation.Put(SessionIds.DescriptionOf(id), spec.ToBytes(), owner: id.Owner)],
        };
        var reply = await call.ExecuteAsync(grant, isWrite: true);
        var session = reply.Status == CoordinationStatus.Ok ? reply.Value : throw FailureOf(reply);
        await TieToNodeAsync(call, spec, session);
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
            CoordinationStatus.Ok => await call.ReadKeyAsync(SessionIds.DescriptionOf(session), isRenewal: true),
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

    /// <summary>Ends the sessions of a node that the caller has just deregistered, whoever created them. Safe to repeat.</summary>
    public static async Task EndAllOfNodeAsync(ConsulCall call, string node)
    {
        for (var rest = SessionIds.Descriptions; ;)
        {
            var page = await call.ExecuteAsync(new ReadRangeRequest(rest) { Limit = SessionsPerWrite }, isWrite: false);
            if (page.Status != ReadStatus.Found)
            {
                throw SessionsRemain();
            }

            var ends = page.Records.Where(each => IsOnNode(SessionSpec.Of(each), node)).Select(static each => OrderedStep.EndLeasesOf(KeyRange.Of(each.Key)));
            if (ends.ToImmutableArray() is { IsEmpty: false } steps
                && (await call.ExecuteAsync(new OrderedRequest(new OrderedTransaction(steps)), isWrite: true)).Result.Status != WriteStatus.Applied)
            {
                throw SessionsRemain();
            }

            if (!page.More)
            {
                return;
            }

            rest = new KeyRange(rest.Namespace, KeyRange.Of(page.Records[^1].Key).End, rest.End);
        }

        static ConsulException SessionsRemain() => ConsulException.Failed("The node was deregistered, but its sessions may remain. Repeat the request.");
    }

    private static bool IsOnNode(SessionSpec spec, string node) => spec.Node.Equals(node, StringComparison.OrdinalIgnoreCase);

    private static LeaseId ReadId(ConsulCall call) =>
        SessionIds.Parse(call.ReadArgument("session")) ?? throw ConsulException.Failed("failed session lookup: the id must be a UUID of 36 characters");

    // The caller learns the id only if this succeeds, so a session whose removal fails holds no key.
    private static async Task TieToNodeAsync(ConsulCall call, SessionSpec spec, LeaseId session)
    {
        try
        {
            // The session exists already, so a deregistration of the node either finds it, or precedes this read.
            var (node, _) = await call.Registry.GetNodeAsync(spec.Node, default, call.Context, CancellationToken.None);
            if (node is null && !IsOnNode(spec, call.Node.Name))
            {
                throw ConsulException.Failed("Missing node registration");
            }

            if (spec.ListRegisteredChecks(node) is { IsEmpty: false } checks
                && await call.Registry.TieSessionAsync(spec.Node, checks, session, call.Context, CancellationToken.None) is { } reason)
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
