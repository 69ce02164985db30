using OrleansStore.Http;
using OrleansStore.Http.Authentication;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of OpenID Connect.</summary>
internal static class OpenIdBinder
{
    /// <summary>Returns the issuer of <c>--oidc-issuer</c>, if any, and the others. Incomplete or invalid settings are added to the errors.</summary>
    public static (OpenIdOptions? Default, IReadOnlyList<OpenIdOptions> Others) Bind(RawSettings raw)
    {
        var first = BindDefault(raw);
        var others = ReadMap(raw, SettingDefinitions.OidcIssuers).Select(static entry => new OpenIdOptions(entry.Key, entry.Value)).ToList();
        var all = first is null ? others : [first, .. others];
        raw.Errors.AddRange(OpenIdOptions.FindConflicts(SettingDefinitions.OidcIssuers.Flag, all));
        var authorities = ReadFiles(raw, SettingDefinitions.OidcAuthorities, all, static path => CertificateFiles.ReadCertificates(path));
        var keys = ReadFiles(raw, SettingDefinitions.OidcKeyFiles, all, static path => IssuerKeyParser.ParseFile(CertificateFiles.ReadText(path), path));
        raw.Errors.AddRange(authorities.Keys.Intersect(keys.Keys).Select(static url =>
            $"The issuer {url} has both an authority and a key file. An issuer with a key file is never called, so remove one of them."));
        return (first is null ? null : WithFiles(first), [.. others.Select(WithFiles)]);

        OpenIdOptions WithFiles(OpenIdOptions issuer)
        {
            var url = IssuerUrl.Normalize(issuer.Issuer);
            return issuer with { AuthorityPath = authorities.GetValueOrDefault(url), KeyPath = keys.GetValueOrDefault(url) };
        }
    }

    /// <summary>Returns the paths by issuer, and checks that each issuer exists and that each file can be parsed.</summary>
    private static Dictionary<string, string> ReadFiles(RawSettings raw, SettingDefinition setting, List<OpenIdOptions> issuers, Action<string> parse)
    {
        var paths = ReadMap(raw, setting);
        foreach (var (url, path) in paths)
        {
            if (!issuers.Exists(each => IssuerUrl.Normalize(each.Issuer) == url))
            {
                raw.Errors.Add($"{raw.Find(setting)} is not valid: {url} is not an issuer. Add it to {SettingDefinitions.OidcIssuers.Flag}.");
                continue;
            }

            try
            {
                parse(path);
            }
            catch (ArgumentException problem)
            {
                Action<string> report = problem.InnerException is IOException or UnauthorizedAccessException ? raw.AddMissingFile : raw.Errors.Add;
                report($"{raw.Find(setting)} is not valid: {problem.Message}");
            }
        }

        return paths;
    }

    private static Dictionary<string, string> ReadMap(RawSettings raw, SettingDefinition setting)
    {
        var (value, map) = (raw.Find(setting), new Dictionary<string, string>(StringComparer.Ordinal));
        foreach (var entry in value?.Text.Split(',') ?? [])
        {
            var problem = entry.Split('=', 2, StringSplitOptions.TrimEntries) is not [var url, { Length: > 0 } text] ? $"its form is {setting.Placeholder}"
                : !IssuerUrl.IsValid(url) ? $"each issuer {IssuerUrl.Rule}"
                : !map.TryAdd(IssuerUrl.Normalize(url), text) ? $"it repeats the issuer {url}"
                : null;
            if (problem is not null)
            {
                raw.Errors.Add($"{value} is not valid: {problem}.");
            }
        }

        return map;
    }

    private static OpenIdOptions? BindDefault(RawSettings raw)
    {
        var (issuer, audience) = (raw.Find(SettingDefinitions.OidcIssuer), raw.Find(SettingDefinitions.OidcAudience));
        if (issuer.HasValue != audience.HasValue)
        {
            var missing = issuer is null ? SettingDefinitions.OidcIssuer : SettingDefinitions.OidcAudience;
            raw.Errors.Add($"{issuer ?? audience} needs {missing.Flag} {missing.Placeholder}.");
        }

        if (issuer is { } address && !IssuerUrl.IsValid(address.Text))
        {
            raw.Errors.Add($"{address} is not valid: it {IssuerUrl.Rule}.");
        }

        if (audience is { } name && string.IsNullOrWhiteSpace(name.Text))
        {
            raw.Errors.Add($"{name} is not valid: it must not be empty.");
        }

        return issuer is null || audience is null ? null : new OpenIdOptions(issuer.Value.Text, audience.Value.Text);
    }
}
