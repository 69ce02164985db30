namespace OrleansStore.Service.Access.Tables;

/// <summary>The URL that identifies an OpenID issuer in settings, tokens and credentials.</summary>
internal static class IssuerUrl
{
    public const string Rule = "must be an https address without a query, such as https://login.example.com; http is allowed only on loopback";

    public static bool IsValid(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address)
        && text == text.Trim()
        && address is { Query: "", Fragment: "", UserInfo: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true });

    /// <summary>Removes the trailing slash. Issuers disagree about it, some even between their discovery document and their tokens.</summary>
    public static string Normalize(string url) => url.TrimEnd('/');
}
