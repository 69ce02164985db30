using OrleansStore.Http;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of OpenID Connect.</summary>
internal static class OpenIdBinder
{
    /// <summary>Returns the issuer and the audience, or null if there are none. Incomplete or invalid settings are added to the errors.</summary>
    public static OpenIdOptions? Bind(RawSettings raw)
    {
        var (issuer, audience) = (raw.Find(SettingDefinitions.OidcIssuer), raw.Find(SettingDefinitions.OidcAudience));
        if (issuer.HasValue != audience.HasValue)
        {
            var missing = issuer is null ? SettingDefinitions.OidcIssuer : SettingDefinitions.OidcAudience;
            raw.Errors.Add($"{issuer ?? audience} needs {missing.Flag} {missing.Placeholder}.");
        }

        if (issuer is { } address && !OpenIdOptions.IsIssuer(address.Text))
        {
            raw.Errors.Add($"{address} is not valid: it {OpenIdOptions.IssuerRule}.");
        }

        if (audience is { } name && string.IsNullOrWhiteSpace(name.Text))
        {
            raw.Errors.Add($"{name} is not valid: it must not be empty.");
        }

        return issuer is null || audience is null ? null : new OpenIdOptions(issuer.Value.Text, audience.Value.Text);
    }
}
