using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Keyspaces;

/// <summary>Lists, creates, changes and deletes keyspaces. These requests are idempotent, so they need no id.</summary>
internal static class KeyspaceHandler
{
    private const int MaxBodyBytes = 4096;

    public static async Task ListAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var keyspaces = await exchange.AdministerAsync(new ListKeyspacesRequest());
        await Reply.JsonAsync(exchange, new KeyspacesAnswer([.. keyspaces.Select(static keyspace => ToAnswer(keyspace))]));
    }

    public static async Task ReadAsync(Exchange exchange)
    {
        var (wantsUsage, name) = (ReadSwitch(exchange, "usage"), NameOf(exchange));
        var found = (await exchange.AdministerAsync(new ListKeyspacesRequest())).FirstOrDefault(keyspace => keyspace.Name == name);
        KeyspaceUsage? usage = null;
        if (wantsUsage && found is { IsDeleting: false })
        {
            exchange.Store = await exchange.Store.OpenKeyspaceAsync(name, exchange.Http.RequestAborted);
            usage = await exchange.AdministerAsync(new KeyspaceUsageRequest());
        }

        await (found is null
            ? Reply.ProblemAsync(exchange, new Problem(ProblemTypes.KeyspaceNotFound, $"The store has no keyspace '{name}'."))
            : AnswerAsync(exchange, StatusCodes.Status200OK, found, usage));
    }

    /// <summary>Creates a keyspace, or changes its mutable settings.</summary>
    public static async Task PutAsync(Exchange exchange)
    {
        var bytes = await exchange.ReadBodyAsync(MaxBodyBytes);
        var body = RequestConditions.TryRead(exchange.Headers, out var conditions, out var problem)
            ? StrictBody.Read<KeyspaceBody>(bytes)
            : throw new ProblemException(problem);
        if (conditions.IfMatch is { IsGiven: true, IsAny: false, Revisions.Length: not 1 }
            || conditions.IfNoneMatch is { IsGiven: true, IsAny: false }
            || conditions is { IfMatch.IsGiven: true, IfNoneMatch.IsGiven: true })
        {
            throw ProblemException.BadRequest("A keyspace takes If-Match with one entity tag or *, or If-None-Match: *.");
        }

        if (body.Name is not null && body.Name != NameOf(exchange))
        {
            throw ProblemException.BadRequest("The member 'name' differs from the name in the path. A keyspace cannot be renamed.");
        }

        var keyspace = await exchange.AdministerAsync(new PutKeyspaceRequest(new KeyspaceWish(NameOf(exchange))
        {
            Buckets = body.Buckets,
            BucketsInUse = body.BucketsInUse,
            Primary = await ReadPrimaryAsync(exchange, body),
            Policy = body.ToPolicy(),
            MustExist = conditions.IfMatch.IsAny,
            Expected = conditions.IfNoneMatch.IsGiven ? Epoch.None
                : conditions.IfMatch is { IsGiven: true, IsAny: false } match ? new Epoch(match.Revisions[0].Value)
                : null,
        }));
        await AnswerAsync(exchange, keyspace.IsNew ? StatusCodes.Status201Created : StatusCodes.Status200OK, keyspace);
    }

    /// <summary>Deletes a keyspace and all its data.</summary>
    public static async Task DeleteAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("force", "destroy-locked-files");
        var (isForced, destroysLocked) = (query.StrictFlag(0, "force"), query.StrictFlag(1, "destroy-locked-files"));
        if (exchange.Headers.IfMatch is not ([] or ["*"]) || exchange.Headers.IfNoneMatch.Count > 0)
        {
            throw ProblemException.BadRequest("The deletion of a keyspace cannot depend on an entity tag. Nothing was deleted.");
        }

        await exchange.AdministerAsync(new DeleteKeyspaceRequest(NameOf(exchange), isForced) { DestroysLockedFiles = destroysLocked });
        Reply.Start(exchange, StatusCodes.Status204NoContent);
    }

    public static KeyspaceAnswer ToAnswer(KeyspaceStatus keyspace, KeyspaceUsage? usage = null)
    {
        var policy = keyspace.Policy;
        var acknowledge = policy.Acknowledge switch { null => null, Acknowledgement.Quorum => WireNames.Quorum, _ => WireNames.AllSynchronous };
        var files = usage is { Files: > 0 } ? usage : null;
        return new(
            keyspace.Name, keyspace.Id.Value, keyspace.Buckets, keyspace.Primary ?? KeyspaceAnswer.Ring,
            keyspace.IsDeleting ? KeyspaceAnswer.Deleting : keyspace.RestoringFrom is null ? "active" : KeyspaceAnswer.Restoring,
            keyspace.FollowsCallers, policy.Synchronous, policy.Asynchronous, policy.Witness,
            acknowledge, policy.DefaultTimeToLive, policy.History, policy.HistoryBytes, policy.QuotaBytes, policy.QuotaRequests, usage?.Bytes, usage?.Records,
            policy.FileCopies, policy.InlineBytes, policy.Compression, policy.QuotaFileBytes, files?.Files, files?.FileBytes, policy.SplitBytes,
            policy.MaxBuckets, keyspace.SplittingTo, policy.Reads == ReadPolicy.Local ? WireNames.LocalReads : null,
            IfAny(usage?.Locks), IfAny(usage?.Leases), IfAny(usage?.Sessions), IfAny(usage?.Watches), keyspace.BucketsInUse,
            keyspace.HasFixedRing ? true : null);

        static long? IfAny(long? count) => count > 0 ? count : null;
    }

    // A response shows where the leaders are, not how they are chosen. Sending it back must not pin them.
    private static async ValueTask<string?> ReadPrimaryAsync(Exchange exchange, KeyspaceBody body)
    {
        switch (body)
        {
            case { FollowsCallers: true }:
                return KeyspaceWish.FollowCallers;
            case { FollowsCallers: false, Primary: null }:
                throw ProblemException.BadRequest("To stop following the callers, set 'primary'.");
            case { Id: null }:
                return body.Primary;
            default:
                var found = (await exchange.AdministerAsync(new ListKeyspacesRequest())).FirstOrDefault(keyspace => keyspace.Name == NameOf(exchange));
                return found is { FollowsCallers: false } && body.Primary == ToAnswer(found).Primary ? null : body.Primary;
        }
    }

    private static string NameOf(Exchange exchange) => Uri.UnescapeDataString(exchange.Target.Path[Route.KeyspacePrefix.Length..]);

    private static Task AnswerAsync(Exchange exchange, int status, KeyspaceStatus keyspace, KeyspaceUsage? usage = null)
    {
        exchange.Response.Headers.ETag = $"\"{keyspace.Changed}\"";
        return Reply.JsonAsync(exchange, ToAnswer(keyspace, usage), status);
    }

    /// <summary>Reads a query that has at most one parameter, which is true or false.</summary>
    private static bool ReadSwitch(Exchange exchange, string name) => exchange.ReadQuery(name).StrictFlag(0, name);
}
