using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Http;

/// <summary>An OpenID Connect issuer whose tokens the HTTP API accepts. The claim <c>sub</c> of a token must belong to a user of the store.</summary>
/// <param name="Issuer">The issuer's URL, such as <c>https://login.example.com/realms/main</c>. It must use HTTPS unless its host is loopback.</param>
/// <param name="Audience">The value that the claim <c>aud</c> must contain.</param>
public sealed record OpenIdOptions(string Issuer, string Audience)
{
    internal const int MaxIssuers = 16;

    /// <summary>A PEM file with the authorities that sign the issuer's TLS certificate. Default: those of the operating system.</summary>
    public string? AuthorityPath { get; init; }

    /// <summary>A file with the issuer's public keys, as a JSON Web Key Set or in PEM format. The issuer is then never called. Default: none.</summary>
    public string? KeyPath { get; init; }

    /// <summary>Checks the rules that concern all issuers together.</summary>
    internal static IEnumerable<string> FindConflicts(string setting, IReadOnlyList<OpenIdOptions> all)
    {
        if (all.Count > MaxIssuers)
        {
            yield return $"{setting} has too many issuers: there are {all.Count} in total, but at most {MaxIssuers} are allowed.";
        }

        var urls = all.Select(static each => each.Issuer).Where(IssuerUrl.IsValid);
        foreach (var (url, _) in urls.CountBy(IssuerUrl.Normalize).Where(static each => each.Value > 1))
        {
            yield return $"{setting} repeats the issuer {url}. Each issuer needs a URL of its own.";
        }
    }

    internal IEnumerable<string> FindErrors(string setting)
    {
        if (!IssuerUrl.IsValid(Issuer))
        {
            yield return $"{setting} has an invalid issuer; it {IssuerUrl.Rule}.";
        }

        if (string.IsNullOrWhiteSpace(Audience))
        {
            yield return $"{setting} has an empty audience.";
        }

        if (AuthorityPath is not null && KeyPath is not null)
        {
            yield return $"{setting} has both an authority and a key file. An issuer with a key file is never called, so remove one of them.";
        }
    }
}
