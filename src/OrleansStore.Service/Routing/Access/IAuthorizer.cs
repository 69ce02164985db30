using System.Security.Claims;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Decides whether a principal may access records. Locks and leases appear as system records, and administration is always allowed.</summary>
/// <remarks>It is called before each request, once per key of a transaction, and must answer from memory. Safe for concurrent use.</remarks>
public interface IAuthorizer
{
    /// <summary>Whether a principal may do something. False refuses the whole request with <see cref="ErrorCode.Forbidden"/> before anything is sent.</summary>
    bool IsAllowed(ClaimsPrincipal principal, in AccessRequest access);
}
