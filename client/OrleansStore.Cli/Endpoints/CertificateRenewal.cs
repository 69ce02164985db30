using System.Net.Security;

namespace OrleansStore.Cli.Endpoints;

/// <summary>Reads the certificate files again for each new connection, so that a long command outlives their renewal.</summary>
/// <param name="initial">The certificates at the start of the command.</param>
/// <param name="read">Reads the files.</param>
internal sealed class CertificateRenewal(ConnectionSecurity initial, Func<ConnectionSecurity> read)
{
    private volatile ConnectionSecurity? _renewed;

    /// <summary>Returns the options for a new connection, or null if the files have not changed.</summary>
    public SslClientAuthenticationOptions? FindTlsOptions() => FindRenewed()?.CreateTlsOptions(host: null);

    private static IEnumerable<string> ThumbprintsOf(ConnectionSecurity security) =>
        security.Chain.Concat(security.Authorities).Select(static each => each.Thumbprint);

    private ConnectionSecurity? FindRenewed()
    {
        try
        {
            var current = read();
            return _renewed = ThumbprintsOf(current).SequenceEqual(ThumbprintsOf(initial)) ? null : current;
        }
        catch (Exception failure) when (failure is UsageException or IOException or UnauthorizedAccessException)
        {
            // The files may be only partly replaced. If they stay unusable, the store reports the expiry of the previous certificate.
            return _renewed;
        }
    }
}
