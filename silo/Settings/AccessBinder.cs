using System.Net;
using OrleansStore.Datacenters.Access;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of access control.</summary>
internal static class AccessBinder
{
    /// <summary>Returns the options, apart from those that depend on the HTTP address of a datacenter.</summary>
    public static AccessControlOptions Bind(ValueReader values)
    {
        var defaults = new AccessControlOptions();
        return new AccessControlOptions
        {
            Mode = values.OneOf<AccessMode>(SettingDefinitions.Access) ?? defaults.Mode,
            Grace = values.Duration(SettingDefinitions.AccessGrace, AccessControlOptions.MaxGrace) ?? defaults.Grace,
            RootTokenFile = values.Text(SettingDefinitions.RootTokenFile),
            AuditLogFile = values.Text(SettingDefinitions.AuditLog),
        };
    }

    /// <summary>Determines who can reach a datacenter's HTTP API.</summary>
    /// <param name="listened">The address that it listens on.</param>
    /// <param name="advertised">Its public URL, if it has one. A proxy on the same machine also opens a loopback port to others.</param>
    /// <param name="isEncrypted">Whether it serves TLS, or the operator has stated that a proxy does.</param>
    public static HttpExposure ExposureOf(IPAddress listened, Uri? advertised, bool isEncrypted) =>
        !IPAddress.IsLoopback(listened) ? (isEncrypted ? HttpExposure.Encrypted : HttpExposure.PlainText)
        : advertised is { IsLoopback: false } ? HttpExposure.Encrypted
        : HttpExposure.Loopback;
}
