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

    /// <summary>Whether a put must not replace an existing user or role.</summary>
    public static bool MustBeNew(Exchange exchange) => exchange.Headers is { IfMatch.Count: 0, IfNoneMatch: [] or ["*"] }
        ? exchange.Headers.IfNoneMatch.Count > 0
        : throw ProblemException.BadRequest("Users and roles have no entity tags, so the only condition is If-None-Match: *. Nothing was changed.");
}
