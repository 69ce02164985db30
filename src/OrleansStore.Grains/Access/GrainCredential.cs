using System.Security.Claims;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Service.Access;

namespace OrleansStore.Grains.Access;

/// <summary>The token of a router, from which the principal of each call is derived. Safe for concurrent use.</summary>
internal sealed class GrainCredential(string token)
{
    // The result of the last authentication. Revalidating it is cheaper than hashing the token, which would be noticeable in a get within a silo.
    private volatile Caller? _known;

    /// <summary>Returns the principal of a call without a token. It has no rights beyond those of the anonymous user, whatever its name is.</summary>
    /// <remarks>Nothing verifies the name in <see cref="StoreCaller"/>. Only in mode on is it dropped, so that mode audit changes no result.</remarks>
    public static ClaimsPrincipal WithoutToken(AccessControl access) => access.Mode == AccessMode.On ? access.Authenticator.Anonymous : StoreCaller.Current;

    /// <summary>Returns the user of the token, or the user in <see cref="StoreCaller"/> if the token has the right to impersonate.</summary>
    /// <param name="authenticator">The authenticator of the silo.</param>
    /// <param name="timeout">How long to wait for the table of users, if the token or the user is unknown.</param>
    public async ValueTask<Caller> AuthenticateAsync(Authenticator authenticator, TimeSpan timeout)
    {
        if (_known is not { } known || authenticator.Revalidate(known) is not { Rejection: null } caller)
        {
            caller = await WaitAsync(authenticator.AuthenticateTokenAsync(token, CancellationToken.None), timeout);
        }

        _known = caller;
        return StoreCaller.Name is { } user ? await WaitAsync(authenticator.ImpersonateAsync(caller, user, CancellationToken.None), timeout) : caller;
    }

    private static async ValueTask<Caller> WaitAsync(ValueTask<Caller> lookup, TimeSpan timeout)
    {
        try
        {
            return lookup.IsCompleted ? await lookup : await lookup.AsTask().WaitAsync(timeout);
        }
        catch (TimeoutException)
        {
            return Caller.Unverified();
        }
    }
}
