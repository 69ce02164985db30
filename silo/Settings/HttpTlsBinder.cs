using OrleansStore.Http.Hosting;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of HTTPS.</summary>
internal static class HttpTlsBinder
{
    /// <summary>Returns the certificate files, or null for plain HTTP. An incomplete set is added to the errors.</summary>
    public static HttpTlsOptions? Bind(RawSettings raw)
    {
        Require(SettingDefinitions.HttpCertificate, SettingDefinitions.HttpKey);
        Require(SettingDefinitions.HttpKey, SettingDefinitions.HttpCertificate);
        Require(SettingDefinitions.HttpClientAuthority, SettingDefinitions.HttpCertificate);
        var values = new ValueReader(raw);
        var (certificate, key) = (values.Text(SettingDefinitions.HttpCertificate), values.Text(SettingDefinitions.HttpKey));
        var authority = values.Text(SettingDefinitions.HttpClientAuthority);
        if (authority is not null && authority == raw.Find(SettingDefinitions.PeerAuthority)?.Text)
        {
            raw.Errors.Add(
                $"{raw.Find(SettingDefinitions.HttpClientAuthority)} is also the {SettingDefinitions.PeerAuthority.Flag}, so every client certificate would " +
                "admit its holder as a peer. Use a separate authority for clients.");
        }

        var isRequired = values.Switch(SettingDefinitions.HttpRequireClientCertificate);
        if (isRequired)
        {
            Require(SettingDefinitions.HttpRequireClientCertificate, SettingDefinitions.HttpClientAuthority);
        }

        return certificate is null || key is null
            ? null
            : new HttpTlsOptions(certificate, key) { ClientAuthorityPath = authority, RequireClientCertificate = isRequired };

        void Require(SettingDefinition given, SettingDefinition needed)
        {
            if (raw.Find(given) is { } value && raw.Find(needed) is null)
            {
                raw.Errors.Add($"{value} needs {needed.Flag} {needed.Placeholder}.");
            }
        }
    }
}
