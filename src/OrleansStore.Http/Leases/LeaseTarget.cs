using System.Diagnostics.CodeAnalysis;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Leases;

/// <summary>Parses the target of a lease request.</summary>
internal static class LeaseTarget
{
    /// <summary>Names the lease that a record is to belong to.</summary>
    public const string Parameter = "lease";

    public const string Mistake = "lease must be an id as it was given with the lease: 32 hexadecimal digits.";

    /// <summary>Reads the target of a request.</summary>
    public static bool TryRead(RequestTarget target, out LeaseId lease, [NotNullWhen(false)] out Problem? problem)
    {
        lease = default;
        ReadOnlySpan<char> path = target.Path;
        path = path[Route.LeasePrefix.Length..];
        path = path.EndsWith(Route.KeepAliveSuffix, StringComparison.Ordinal) ? path[..^Route.KeepAliveSuffix.Length] : path;
        if (!QueryParameters.TryRead(target.Query, [], out _, out problem))
        {
            return false;
        }

        problem = LeaseId.TryParse(path, out lease) ? null : Problem.BadRequest(Mistake);
        return problem is null;
    }
}
