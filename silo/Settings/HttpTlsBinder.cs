using OrleansStore.Http.Hosting;
using OrleansStore.Service.Certificates;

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
        if (authority is not null && raw.Find(SettingDefinitions.PeerAuthority)?.Text is { } peers && ShareAnAuthority(authority, peers))
        {
            raw.Errors.Add(
                $"{raw.Find(SettingDefinitions.HttpClientAuthority)} is also the {SettingDefinitions.PeerAuthority.Flag}, so every client certificate would " +
                "admit its holder as a peer. Use a separate authority for clients.");
        }

        // In an open store, the authority can have no other purpose than to keep clients out.
        var isOpen = string.Equals(raw.Find(SettingDefinitions.Access)?.Text, nameof(AccessMode.Off), StringComparison.OrdinalIgnoreCase);
        var isRequired = raw.Find(SettingDefinitions.HttpRequireClientCertificate) is null
            ? isOpen && authority is not null
            : values.Switch(SettingDefinitions.HttpRequireClientCertificate);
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

    private static bool ShareAnAuthority(string one, string other)
    {
        try
        {
            return one == other || KeysIn(one).Intersect(KeysIn(other)).Any();
        }
        catch (ArgumentException)
        {
            // The start reports a file that cannot be read.
            return false;
        }

        static IEnumerable<string> KeysIn(string path) => CertificateFiles.ReadCertificates(path).Select(static each => each.GetPublicKeyString());
    }
}
