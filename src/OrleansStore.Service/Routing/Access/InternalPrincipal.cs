using System.Security.Claims;

namespace OrleansStore.Service.Routing.Access;

/// <summary>The principal of the store's own requests, which no access policy restricts.</summary>
/// <remarks>
/// It is recognized by its type, so no claim, token or message can produce it. An architecture test keeps the fronts from referring to this class.
/// </remarks>
internal sealed class InternalPrincipal : ClaimsPrincipal
{
    private InternalPrincipal(IEnumerable<ClaimsIdentity> identities)
        : base(identities)
    {
    }

    /// <summary>The store itself, or the process that hosts it.</summary>
    public static InternalPrincipal Store { get; } = new([new ClaimsIdentity()]);

    /// <summary>The principal for the steps of a request that was authorized as a whole. It keeps the caller's name for logs.</summary>
    public static InternalPrincipal OnBehalfOf(ClaimsPrincipal caller) => new(caller.Identities);
}
