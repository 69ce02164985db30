using System.Net.Security;
using Orleans.Connections.Security;
using OrleansStore.Datacenters.Links;

namespace OrleansStore.Grains.Links;

/// <summary>
/// Mutual TLS for the connections of silos and clients, with the same rules as the links: both sides present a certificate from the configured authority that
/// names a datacenter.
/// </summary>
internal static class ClusterTls
{
    /// <summary>Configures a client to trust only the silos of one datacenter.</summary>
    /// <param name="client">The client.</param>
    /// <param name="credentials">The local certificate and the trusted authorities.</param>
    /// <param name="datacenter">The datacenter that the client connects to.</param>
    /// <param name="onOtherName">Is called if a valid certificate names another datacenter.</param>
    public static void UseTls(this IClientBuilder client, PeerCredentials credentials, string datacenter, Action? onOtherName = null) =>
        client.UseTls(credentials.Certificate, options =>
        {
            Apply(options, credentials, datacenter);

            // Responses are sent to the gateway that presents this certificate, which only that datacenter has.
            options.RemoteCertificateValidation = (certificate, chain, errors) =>
            {
                var (isValid, isNamed) = (PeerCredentials.IsAcceptable(chain, errors), PeerCredentials.FindNameMismatch(certificate, datacenter) is null);
                if (isValid && !isNamed)
                {
                    onOtherName?.Invoke();
                }

                return isValid && isNamed;
            };
        });

    /// <summary>Configures a silo to trust the silos of its own cluster, and to accept as a client any datacenter that the authority has signed.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="credentials">The local certificate and the trusted authorities.</param>
    /// <param name="datacenter">The silo's own datacenter.</param>
    public static void UseTls(this ISiloBuilder silo, PeerCredentials credentials, string datacenter) =>
        silo.UseTls(credentials.Certificate, options => Apply(options, credentials, datacenter));

    private static void Apply(TlsOptions options, PeerCredentials credentials, string datacenter)
    {
        options.ClientCertificateMode = RemoteCertificateMode.RequireCertificate;
        options.RemoteCertificateMode = RemoteCertificateMode.RequireCertificate;

        // The policies below validate the chain, and this callback accepts their result.
        options.RemoteCertificateValidation = static (_, chain, errors) => PeerCredentials.IsAcceptable(chain, errors);
        options.OnAuthenticateAsServer = (_, server) =>
        {
            var wanted = credentials.ForServer();
            var tls = (SslServerAuthenticationOptions)server.SslServerAuthenticationOptions;

            // Use the context that includes the intermediate certificates, which Orleans' own selection omits.
            (tls.ServerCertificateContext, tls.ServerCertificate, tls.ServerCertificateSelectionCallback) = (wanted.ServerCertificateContext, null, null);
            tls.CertificateChainPolicy = wanted.CertificateChainPolicy;
            tls.ClientCertificateRequired = true;
            tls.AllowRenegotiation = false;
        };
        options.OnAuthenticateAsClient = (_, client) =>
        {
            var wanted = credentials.ForClient(datacenter);
            var tls = (SslClientAuthenticationOptions)client.SslClientAuthenticationOptions;
            (tls.ClientCertificateContext, tls.ClientCertificates, tls.LocalCertificateSelectionCallback) = (wanted.ClientCertificateContext, null, null);
            tls.CertificateChainPolicy = wanted.CertificateChainPolicy;
            tls.TargetHost = datacenter;
            tls.AllowRenegotiation = false;
        };
    }
}
