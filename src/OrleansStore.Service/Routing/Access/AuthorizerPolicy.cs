using System.Security.Claims;

namespace OrleansStore.Service.Routing.Access;

/// <summary>Adapts an <see cref="IAuthorizer"/>, which knows only records.</summary>
/// <remarks>The authorizer sees locks and leases as system records, and does not see administration.</remarks>
internal sealed class AuthorizerPolicy(IAuthorizer authorizer) : IAccessPolicy
{
    public bool Allows(ClaimsPrincipal principal, AccessScope scope, in AccessRequest access) => scope switch
    {
        AccessScope.Store => true,
        AccessScope.Lock => authorizer.IsAllowed(principal, access with { Namespace = NamespaceId.System, Key = SystemKeyOfLock(access) }),
        _ => authorizer.IsAllowed(principal, access),
    };

    private static ReadOnlyMemory<byte> SystemKeyOfLock(in AccessRequest access) =>
        access.Action == StoreAction.Scan ? CoordinationListing.LockPrefix : LockToken.KeyOf(new StoreKey(access.Namespace, access.Key)).Bytes;
}
