using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Leases;

/// <summary>Parses the target of a lease request.</summary>
internal static class LeaseTarget
{
    /// <summary>The query parameter that attaches a record to a lease.</summary>
    public const string Parameter = "lease";

    public const string Mistake = ValueText.InvalidLease;

    /// <summary>Returns the lease that the path names.</summary>
    /// <exception cref="ProblemException">The id is invalid, or the request has a query.</exception>
    public static LeaseId Read(Exchange exchange)
    {
        exchange.ReadQuery();
        var path = exchange.Target.Path[Route.LeasePrefix.Length..];
        path = path.EndsWith(Route.KeepAliveSuffix, StringComparison.Ordinal) ? path[..^Route.KeepAliveSuffix.Length] : path;
        return LeaseId.TryParse(path, out var lease) ? lease : throw ProblemException.BadRequest(Mistake);
    }
}
