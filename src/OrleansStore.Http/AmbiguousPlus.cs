using System.Text;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http;

/// <summary>Refuses a query in which a bare plus sign would select existing names if it meant a space.</summary>
/// <remarks>A plus sign stands for itself, but many libraries write a space that way. Malformed parameters are left to the handler of the request.</remarks>
internal sealed class AmbiguousPlus(Exchange exchange)
{
    private const string Prefix = Route.PrefixParameter;

    private string[] Parameters => exchange.Operation switch
    {
        "scan" or "count" => [Prefix, "start", "end"],
        "watch" => ["key", Prefix, "start", "end"],
        "deleteKeys" or "listFiles" or "deleteFiles" or "listUploads" or "listLocks" or "listCollections" => [Prefix],
        "changeFile" => ["move-from", "copy-from"],
        _ => [],
    };

    private NamespaceId Namespace =>
        exchange.Operation is "listFiles" or "deleteFiles" or "changeFile" || Find("files") is "true" or "True" or "1"
            ? NamespaceId.Files
            : NamespaceId.Default;

    private ReadMoment Moment => exchange.Operation switch
    {
        "listFiles" when Find(MomentText.DeletedParameter) is "true" or "True" or "1" => ReadMoment.KnownDeletedSince(WallTime.Zero),
        "scan" or "count" when MomentText.TryRead(
            Find(MomentText.RevisionParameter), Find(MomentText.TimeParameter), Find(MomentText.DeletedParameter), out var moment, out _) => moment,
        _ => default,
    };

    /// <summary>Runs a handler unless the query is ambiguous. A query without a plus sign costs no read.</summary>
    public static Task GuardAsync(Exchange exchange, Func<Exchange, Task> handler) =>
        exchange.Target.Query.Contains('+') ? new AmbiguousPlus(exchange).CheckAndHandleAsync(handler) : handler(exchange);

    private static byte[] WithSpaces(string? text) =>
        KeyText.TryReadBytes(text?.Replace("+", "%20", StringComparison.Ordinal), "key", StoreLimits.MaxKeyBytes, out var bytes) is null ? bytes : [];

    private static bool IsFound(ReadStatus status) => status switch
    {
        ReadStatus.Found => true,
        ReadStatus.NotFound or ReadStatus.Compacted or ReadStatus.NotReached => false,
        _ => throw new ProblemException(ProblemDetails.Of(status, retryAfter: null)),
    };

    private string? Find(string name) => QueryParameters.Find(exchange.Target.Query, name);

    private async Task CheckAndHandleAsync(Func<Exchange, Task> handler)
    {
        foreach (var name in Parameters)
        {
            if (Find(name) is { } text && text.Contains('+') && WithSpaces(text) is { Length: > 0 } spaced && await MatchesAsync(name, text, spaced))
            {
                throw ProblemException.BadRequest(
                    $"The parameter {name} has a '+', and names exist that have a space in its place. Write a space as %20, and a plus sign as %2B. " +
                    "Nothing was changed.");
            }
        }

        exchange.Leave();
        await handler(exchange);
    }

    private async Task<bool> MatchesAsync(string name, string text, byte[] spaced)
    {
        try
        {
            return await ((exchange.Operation, name) switch
            {
                ("listLocks", _) => HasLockAsync(spaced),
                ("listUploads", _) => HasUploadAsync(spaced),
                (_, Prefix) => HasKeyAsync(KeyRange.Of(Namespace, spaced)),
                (_, "start" or "end") => HasKeyAsync(BetweenBothMeanings(text, spaced)),
                _ => HasKeyAsync(KeyRange.Of(new StoreKey(Namespace, spaced))),
            });
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Forbidden)
        {
            // The response must not depend on names that the caller may not read.
            return false;
        }
    }

    // A space sorts before a plus sign. These keys have the space, and lie on different sides of the bound in its two meanings.
    private KeyRange BetweenBothMeanings(string bound, byte[] spaced) =>
        KeyRange.Of(Namespace, WithSpaces(Find(Prefix)), spaced, KeyRange.Of(Namespace, WithSpaces(bound[..(bound.IndexOf('+') + 1)])).End);

    private async Task<bool> HasKeyAsync(KeyRange range)
    {
        // A read that needs no majority must not need one for this check.
        var consistency = Find(ConsistencyText.Parameter) switch
        {
            _ when !Moment.IsNow => ReadConsistency.Linearizable,
            "uncommitted" => ReadConsistency.Uncommitted,
            null or "linearizable" when Find(ReadLevel.StalenessParameter) is null => ReadConsistency.Linearizable,
            _ => ReadConsistency.Eventual,
        };
        var request = new AnyKeyRequest(range, exchange.Facade.Time) { Consistency = consistency, Moment = Moment };
        return IsFound(await exchange.ExecuteAsync(request, isWrite: false));
    }

    private async Task<bool> HasUploadAsync(byte[] prefix) =>
        !(await exchange.ExecuteAsync(new ListUploadsRequest(Encoding.UTF8.GetString(prefix)) { Limit = 1 }, isWrite: false)).Uploads.IsEmpty;

    private async Task<bool> HasLockAsync(byte[] prefix)
    {
        for (byte[]? position = []; position is not null && prefix.Length <= StoreLimits.MaxLockNameBytes;)
        {
            var page = await exchange.ExecuteAsync(new ListLocksRequest(prefix, position, limit: 1, exchange.Facade.Time), isWrite: false);
            if (IsFound(page.Status) && page.Items.Count > 0)
            {
                return true;
            }

            position = page.Next;
        }

        return false;
    }
}
