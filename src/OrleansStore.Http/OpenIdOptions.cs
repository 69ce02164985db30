namespace OrleansStore.Http;

/// <summary>The OpenID Connect issuer whose tokens the HTTP API accepts. The claim <c>sub</c> of a token must belong to a user of the store.</summary>
/// <param name="Issuer">The issuer's URL, such as <c>https://login.example.com/realms/main</c>. It must use HTTPS unless its host is loopback.</param>
/// <param name="Audience">The value that the claim <c>aud</c> must contain.</param>
public sealed record OpenIdOptions(string Issuer, string Audience)
{
    internal const string IssuerRule = "must be an https address without a query, such as https://login.example.com; http is allowed only on loopback";

    internal static bool IsIssuer(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address)
        && address is { Query: "", Fragment: "", UserInfo: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true });

    internal IEnumerable<string> FindErrors()
    {
        if (!IsIssuer(Issuer))
        {
            yield return $"OpenId has an invalid issuer; it {IssuerRule}.";
        }

        if (string.IsNullOrWhiteSpace(Audience))
        {
            yield return "OpenId has an empty audience.";
        }
    }
}
