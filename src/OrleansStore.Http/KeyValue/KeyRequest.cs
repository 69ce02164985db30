using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using OrleansStore.Contract;
using OrleansStore.Http.Leases;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.KeyValue;

/// <summary>The key and the query parameters of a request for one key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Consistency">The consistency level of a read.</param>
/// <param name="Expiry">When the record of a put expires.</param>
/// <param name="Locks">The locks that protect a change.</param>
/// <param name="Lease">The lease that the record of a put belongs to; null for none.</param>
internal readonly record struct KeyRequest(StoreKey Key, ReadConsistency Consistency, Expiry Expiry, ImmutableArray<LockToken> Locks, LeaseId? Lease)
{
    /// <summary>The point in time or revision that a read shows.</summary>
    public ReadMoment Moment { get; private init; }

    /// <summary>The consistency level, staleness bound and minimum position of a read.</summary>
    public ReadLevel Level { get; private init; }

    public const string Base64Parameter = "key64";
    public const string InvalidTimeToLive = "ttl must be never, or a duration of at least 1ms, such as 500ms, 30s, 10m, 24h or 7d.";

    private const string TimeToLiveParameter = "ttl";

    private static readonly string[] ReadNames =
        [Base64Parameter, ConsistencyText.Parameter, MomentText.RevisionParameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter];
    private static readonly string[] DocumentReadNames = [.. ReadNames, ReaderVersion.Parameter];
    private static readonly string[] PutNames = [Base64Parameter, LockTarget.TokenParameter, TimeToLiveParameter, LeaseTarget.Parameter];
    private static readonly string[] DeleteNames = [Base64Parameter, LockTarget.TokenParameter];

    /// <summary>Whether a request is for one key rather than for a range.</summary>
    /// <remarks>Without <c>key64</c>, <c>/v1/kv</c> scans or deletes by prefix. Other writes to it count as requests for a key that is missing.</remarks>
    public static bool NamesOneKey(RequestTarget target, string method) =>
        target.Path.StartsWith(Route.KeyPrefix, StringComparison.Ordinal)
        || (target.Path is "/v1/kv"
            && (QueryParameters.Has(target.Query, Base64Parameter)
                || method is "PUT" or "PATCH"
                || (method == "DELETE" && !QueryParameters.Has(target.Query, Route.PrefixParameter))));

    /// <summary>Reads the target of a request.</summary>
    /// <param name="target">The target.</param>
    /// <param name="kind">The operation on the key, or null for a read.</param>
    /// <param name="request">The parsed request, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    /// <param name="named">The key, if the path names it in another way.</param>
    public static bool TryRead(
        RequestTarget target, OperationKind? kind, out KeyRequest request, [NotNullWhen(false)] out Problem? problem, StoreKey named = default)
    {
        request = default;
        var key = named;
        var names = kind is null && !named.IsDefault ? DocumentReadNames : NamesOf(kind);
        if (!QueryParameters.TryRead(target.Query, names, out var parameters, out problem) ||
            (named.IsDefault && !TryReadKey(target.Path, parameters[0], out key, out problem)))
        {
            return false;
        }

        if (!named.IsDefault && parameters[0] is not null)
        {
            problem = Problem.BadRequest("The path names a document, so the request cannot have key64.");
            return false;
        }

        var moment = default(ReadMoment);
        var level = new ReadLevel(ReadConsistency.Linearizable, Seen: null, TimeSpan.Zero);
        if (kind is null &&
            (!MomentText.TryRead(parameters[2], time: null, deleted: null, out moment, out problem)
                || !ReadLevel.TryRead(parameters[1], parameters[3], parameters[4], moment.IsNow, out level, out problem)))
        {
            return false;
        }

        var expiry = Expiry.Never;
        if (kind == OperationKind.Put && parameters[2] is { } timeToLive && !DurationText.TryReadTimeToLive(timeToLive, out expiry))
        {
            problem = Problem.BadRequest(InvalidTimeToLive);
            return false;
        }

        problem = LockParameter.Read(kind is null ? null : parameters[1], out var held);
        if (problem is not null)
        {
            return false;
        }

        LeaseId? lease = null;
        if (kind == OperationKind.Put && parameters[3] is { } id)
        {
            if (!LeaseId.TryParse(id, out var parsed))
            {
                problem = Problem.BadRequest(LeaseTarget.Mistake);
                return false;
            }

            lease = parsed;
        }

        request = new KeyRequest(key, level.Consistency, expiry, held, lease) { Moment = moment, Level = level };
        return true;
    }

    private static string[] NamesOf(OperationKind? kind) => kind switch
    {
        null => ReadNames,
        OperationKind.Put => PutNames,
        _ => DeleteNames,
    };

    /// <summary>Reads the key that a request names in its path, or in a parameter.</summary>
    public static bool TryReadKey(ReadOnlySpan<char> path, string? base64, out StoreKey key, [NotNullWhen(false)] out Problem? problem)
    {
        key = default;
        if (path.StartsWith(Route.KeyPrefix, StringComparison.Ordinal))
        {
            problem = base64 is null ? null : Problem.BadRequest("The key is given twice, in the path and as key64.");
            return problem is null && KeyText.TryRead(path[Route.KeyPrefix.Length..], out key, out problem);
        }

        problem = base64 is null ? Problem.BadRequest("The key is missing: give it in the path, or as base64url in key64.") : null;

        // Unescape first, because many clients write the padding as %3D.
        return problem is null && KeyText.TryReadBase64(Uri.UnescapeDataString(base64!), out key, out problem);
    }
}
