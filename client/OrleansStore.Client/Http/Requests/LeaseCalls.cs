using System.Collections.Immutable;
using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for leases.</summary>
internal static class LeaseCalls
{
    private const string Path = "/v1/leases";

    public static JsonWriteCall<LeaseId?> Grant(TimeSpan timeToLive, WriteTicket ticket) => new(
        new("lease", HttpMethod.Post, Path, ContractJson.Write(new GrantLeaseBody(timeToLive))) { Statuses = [HttpStatusCode.Created] },
        ticket,
        static (_, body) => ContractJson.Read<LeaseAnswer>(body).Lease);

    public static JsonWriteCall<bool> Revoke(LeaseId lease, WriteTicket ticket) =>
        new(new("end-lease", HttpMethod.Delete, $"{Path}/{lease}") { Statuses = [HttpStatusCode.NoContent] }, ticket, static (_, _) => true);

    /// <summary>Sends a keep-alive. The result says whether the lease is alive.</summary>
    public static JsonCall<bool> Keep(LeaseId lease) => new(
        new("lease-keep-alive", HttpMethod.Post, $"{Path}/{lease}/keep-alive"),
        static (_, body) => IsAlive(ContractJson.Read<KeptLeaseAnswer>(body)) ?? throw new FormatException("The response has no remaining time."));

    /// <summary>Sends many keep-alives. The result says for each lease whether it is alive, or is null if that could not be determined.</summary>
    public static JsonCall<ImmutableArray<bool?>> Keep(ImmutableArray<LeaseId> leases) => new(
        new("leases-keep-alive", HttpMethod.Post, $"{Path}/keep-alive", ContractJson.Write(new KeepAlivesBody(leases))),
        (_, body) => ContractJson.Read<KeptLeasesAnswer>(body).Leases is var kept && kept.Count == leases.Length
            ? [.. kept.Select(IsAlive)]
            : throw new FormatException($"The response has {kept.Count} leases, but the request had {leases.Length}."));

    /// <summary>Reads the state and the keys of a lease. The result is null if the lease has ended.</summary>
    public static JsonCall<LeaseState?> Find(LeaseId lease) =>
        new(new("lease-state", HttpMethod.Get, $"{Path}/{lease}"), static (_, body) => ToState(ContractJson.Read<LeaseStateAnswer>(body)))
        {
            ExpectedError = (ErrorCode.NotFound, static _ => null),
        };

    public static JsonCall<(IReadOnlyList<ListedLease> Items, string? Next)> List(string? cursor) => new(
        new("list-leases", HttpMethod.Get, $"{Path}?limit={ScanRequest.MaxLimit}&cursor={cursor}"),
        static (_, body) => ContractJson.Read<PageAnswer<LeaseAnswer>>(body).Select(static item => new ListedLease(item.Lease, item.Ttl)));

    private static bool? IsAlive(KeptLeaseAnswer kept) => kept.Remaining is { } seconds ? seconds > 0 : null;

    private static LeaseState ToState(LeaseStateAnswer state) =>
        new(state.Ttl, state.Count, [.. state.Keys]) { Remaining = state.Remaining is { } seconds ? TimeSpan.FromSeconds(seconds) : null };
}
