using System.Security.Claims;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Decides whether a principal has an access that a request declares.</summary>
/// <remarks>It is called on the path of every request, and must answer from memory. Safe for concurrent use.</remarks>
internal interface IAccessPolicy
{
    /// <summary>Returns false to refuse the whole request with <see cref="ErrorCode.Forbidden"/>.</summary>
    /// <param name="principal">The caller.</param>
    /// <param name="scope">The kind of object.</param>
    /// <param name="access">The action and the object. Its key is the key of a record, the name of a lock, the system key of a lease, or a prefix.</param>
    bool Allows(ClaimsPrincipal principal, AccessScope scope, in AccessRequest access);
}
