using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Removes the holder of a unique value from a refusal, unless the caller may read that document.</summary>
internal static class RefusalMask
{
    /// <summary>A step of a larger request has the rights of the store and not those of its caller, so it never learns the holder.</summary>
    public static WriteResult Apply(WriteResult result, KeyspaceRouter router, RequestContext context) =>
        result.Refusal is { Holder: { } holder } refusal && router.Access.Mode == AccessMode.On
        && (context.Principal is InternalPrincipal
        || router.Service.Gate!.FindDenial(new GetRequest(holder, ReadConsistency.Linearizable), context) is not null)
            ? result with { Refusal = refusal with { Holder = null } }
            : result;
}
