using System.Security.Claims;
using OrleansStore.Service.Access;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Collects the findings of the checks of one request, and turns them into one decision. It lives on the stack.</summary>
/// <param name="control">The access control of the process.</param>
/// <param name="principal">The principal of the request.</param>
internal struct AccessDecision(AccessControl control, ClaimsPrincipal principal)
{
    private Caller? _caller;
    private Denial? _denial;
    private TableFreshness _freshness;

    // The worst state of the table in which the request is still served.
    private TableFreshness _tolerated = TableFreshness.Stale;

    /// <summary>The mode, read once so that all checks of the request agree.</summary>
    public AccessMode Mode { get; } = control.ModeFor(principal);

    /// <inheritdoc cref="RequestContext.UsesFrontRecords"/>
    public bool UsesFrontRecords { get; init; }

    /// <summary>The leases whose keys must be read before the request can be allowed; null if there are none.</summary>
    public List<(LeaseId Lease, bool IsRevoked)>? UncheckedLeases { get; set; }

    public readonly ClaimsPrincipal Principal => principal;

    /// <summary>The caller by the current table. In mode off, most requests never look it up.</summary>
    public Caller Caller
    {
        get
        {
            if (_caller is null)
            {
                // The age is read first, so that a concurrent refresh cannot make outdated rights look current.
                _freshness = control.Freshness;
                _caller = control.Authenticator.Revalidate(principal);
            }

            return _caller;
        }
    }

    /// <summary>Requires a table that is no older than this. The root token needs no table.</summary>
    public void RequireTable(TableFreshness tolerated)
    {
        if (Caller.Kind != CallerKind.Root && tolerated < _tolerated)
        {
            _tolerated = tolerated;
        }
    }

    /// <summary>Records a denial. The first one counts, unless only a later one is enforced.</summary>
    public void Deny(Denial denial)
    {
        if (_denial is null || (denial.IsEnforced && !_denial.IsEnforced))
        {
            _denial = denial;
        }
    }

    /// <summary>Returns the denial for a caller that lacks a right. The error depends on the caller's credential.</summary>
    /// <param name="need">Completes the sentence "The user needs".</param>
    public Denial Lacks(string need)
    {
        var caller = Caller;
        var (code, message) = caller.Kind switch
        {
            CallerKind.Rejected => (ErrorCode.Unauthenticated, caller.Rejection!),
            CallerKind.Unverified => (ErrorCode.AccessStale, caller.Rejection!),
            CallerKind.Anonymous => (ErrorCode.Unauthenticated, $"The request has no credential. Send the token of a user that has {need}."),
            _ => (ErrorCode.Forbidden, $"The user '{caller.Name}' needs {need}."),
        };
        return new Denial(caller, code, message) { IsEnforced = Mode == AccessMode.On, DependsOnTable = caller.Rejection is null };
    }

    /// <summary>Returns why the request is denied; null if it is allowed.</summary>
    public readonly Denial? Conclude()
    {
        if (_caller is null || _denial is { IsEnforced: true, DependsOnTable: false })
        {
            return _denial;
        }

        // An outdated table cannot prove that a right is missing, and another datacenter may know better.
        return _freshness > (_denial is { IsEnforced: true } ? TableFreshness.Fresh : _tolerated) ? Outdated() : _denial;
    }

    private readonly Denial Outdated()
    {
        var state = control.TableAge is { } age
            ? $"last confirmed its users and roles {(long)age.TotalSeconds} s ago"
            : "has not loaded its users and roles since it started";
        var message = $"This datacenter {state}, because it cannot reach a majority of the datacenters that store them. Try another datacenter.";
        return new Denial(_caller!, ErrorCode.AccessStale, message) { IsEnforced = true, DependsOnTable = true };
    }
}
