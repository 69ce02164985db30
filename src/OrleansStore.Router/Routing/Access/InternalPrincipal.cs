using System.Security.Claims;
using OrleansStore.Service.Access;

namespace OrleansStore.Service.Routing.Access;

/// <summary>The principal of the store's own requests, which access control does not restrict.</summary>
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
    public static InternalPrincipal Store { get; } = new([new ClaimsIdentity()]) { IsBackground = true };

    /// <summary>The context of the store's own administrative requests, which have no deadline.</summary>
    public static RequestContext Context => new(Timeout.InfiniteTimeSpan, Store);

    /// <summary>The store when it changes users and roles. It has the request ids of the root token, which no other caller can name.</summary>
    public static InternalPrincipal Administration { get; } = new([new ClaimsIdentity()]) { UserId = Caller.RootId };

    /// <summary>The user to which the request ids belong; 0 for none.</summary>
    public ulong UserId { get; private init; }

    /// <summary>Whether the request is made for no caller.</summary>
    public bool IsBackground { get; private init; }

    /// <summary>The principal for the steps of a request that was authorized as a whole. It keeps the caller's name for logs.</summary>
    public static InternalPrincipal OnBehalfOf(ClaimsPrincipal caller) =>
        new(caller.Identities) { UserId = UserIdOf(caller), IsBackground = caller is InternalPrincipal { IsBackground: true } };

    /// <summary>Returns the id of the user to which the request ids and new leases of a principal belong; 0 for none.</summary>
    public static ulong UserIdOf(ClaimsPrincipal principal) => principal switch
    {
        Caller { Kind: CallerKind.Rejected } caller => caller.ExpiredUserId,
        Caller caller => caller.UserId,
        InternalPrincipal store => store.UserId,
        _ => 0,
    };
}
