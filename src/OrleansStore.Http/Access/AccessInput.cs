using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Access;

/// <summary>Reads the input that the routes under <c>/v1/access</c> share.</summary>
internal static class AccessInput
{
    // This fits the largest role, with its prefixes in base64.
    private const int MaxBodyBytes = 256 * 1024;

    /// <summary>Returns the name or id in <c>/v1/access/{collection}/{name}</c>.</summary>
    public static string NameOf(Exchange exchange) => Uri.UnescapeDataString(exchange.Target.Path.ToString().Split('/')[4]);

    public static async ValueTask<T> ReadBodyAsync<T>(Exchange exchange) => StrictBody.Read<T>(await exchange.ReadBodyAsync(MaxBodyBytes));

    /// <summary>Creates or replaces a user or role. An empty body, as a failed template leaves it, only creates.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="put">Takes the body, and whether the user or role must be new.</param>
    public static async Task PutAsync<T>(Exchange exchange, Func<T, bool, Task> put)
    {
        var body = await exchange.ReadBodyAsync(MaxBodyBytes);
        var mustBeNew = MustBeNew(exchange);
        try
        {
            await put(StrictBody.Read<T>(body), mustBeNew || body.Length == 0);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed && body.Length == 0 && !mustBeNew)
        {
            throw ProblemException.BadRequest($"The body is empty, and '{NameOf(exchange)}' exists. To remove all its rights, send {{}}. Nothing was changed.");
        }
    }

    /// <summary>Whether a put must not replace an existing user or role.</summary>
    private static bool MustBeNew(Exchange exchange) => exchange.Headers is { IfMatch.Count: 0, IfNoneMatch: [] or ["*"] }
        ? exchange.Headers.IfNoneMatch.Count > 0
        : throw ProblemException.BadRequest("Users and roles have no entity tags, so the only condition is If-None-Match: *. Nothing was changed.");
}
