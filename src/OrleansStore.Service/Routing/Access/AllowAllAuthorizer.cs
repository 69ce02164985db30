using System.Security.Claims;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Allows every action for every caller that can reach the store.</summary>
public sealed class AllowAllAuthorizer : IAuthorizer
{
    /// <inheritdoc/>
    public bool IsAllowed(ClaimsPrincipal principal, in AccessRequest access) => true;
}
