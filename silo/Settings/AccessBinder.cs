using System.Net;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Links;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of access control.</summary>
internal static class AccessBinder
{
    // The fronts whose clients send tokens. A presigned URL of S3 is one too.
    private static readonly SettingDefinition[] TokenFronts = [SettingDefinitions.Consul, SettingDefinitions.Etcd, SettingDefinitions.S3];
    private static readonly SettingDefinition[] Listeners = [SettingDefinitions.Http, SettingDefinitions.ConsulDns, .. TokenFronts];

    /// <summary>Returns the options, apart from those that depend on the HTTP address of a datacenter.</summary>
    public static AccessControlOptions Bind(RawSettings raw)
    {
        var values = new ValueReader(raw);
        var defaults = values.OneOf<AccessMode>(SettingDefinitions.Access) is { } mode ? new AccessControlOptions { Mode = mode } : new();
        return defaults.ListeningOn(Listeners.SelectMany(setting => FindAddress(raw, setting))) with
        {
            Grace = values.Duration(SettingDefinitions.AccessGrace, AccessControlOptions.MaxGrace) ?? defaults.Grace,
            RootTokenFile = values.Text(SettingDefinitions.RootTokenFile),
            AuditLogFile = values.Text(SettingDefinitions.AuditLog),
        };
    }

    /// <summary>Determines who can reach the fronts that take tokens. Their own binders report an invalid address.</summary>
    /// <param name="raw">The raw values.</param>
    /// <param name="isEncrypted">Whether they serve TLS, or the operator has stated that a proxy does.</param>
    public static HttpExposure ExposureOfFronts(RawSettings raw, bool isEncrypted) => TokenFronts.SelectMany(front => FindAddress(raw, front))
        .Select(address => ExposureOf(IPAddress.Parse(address.Host), advertised: null, isEncrypted))
        .DefaultIfEmpty(HttpExposure.Loopback)
        .Max();

    /// <summary>Determines who can reach a datacenter's HTTP API.</summary>
    /// <param name="listened">The address that it listens on.</param>
    /// <param name="advertised">Its public URL, if it has one. A proxy on the same machine also opens a loopback port to others.</param>
    /// <param name="isEncrypted">Whether it serves TLS, or the operator has stated that a proxy does.</param>
    public static HttpExposure ExposureOf(IPAddress listened, Uri? advertised, bool isEncrypted) =>
        !IPAddress.IsLoopback(listened) ? (isEncrypted ? HttpExposure.Encrypted : HttpExposure.PlainText)
        : advertised is { IsLoopback: false } ? HttpExposure.Encrypted
        : HttpExposure.Loopback;

    private static PeerEndpoint[] FindAddress(RawSettings raw, SettingDefinition setting) =>
        raw.Find(setting) is { } value && PeerEndpoint.TryParse(value.Text, out var endpoint) && IPAddress.TryParse(endpoint.Host, out _) ? [endpoint] : [];
}
