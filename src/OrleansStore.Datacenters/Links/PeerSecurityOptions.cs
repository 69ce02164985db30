using OrleansStore.Service.Certificates;

namespace OrleansStore.Datacenters.Links;

/// <summary>The options for authenticating peers.</summary>
public sealed class PeerSecurityOptions
{
    /// <summary>
    /// The path of this datacenter's certificate (PEM), followed in the same file by any intermediate certificates. The certificate must name the datacenter in
    /// a DNS subject alternative name, such as <c>dc1</c> or <c>dc1.</c> with any suffix, and be valid for both client and server authentication. Null disables
    /// TLS.
    /// </summary>
    public string? CertificatePath { get; init; }

    /// <summary>The path of the unencrypted private key (PEM). Must be set if and only if a certificate is set.</summary>
    public string? KeyPath { get; init; }

    /// <summary>
    /// The path of the authorities (PEM) that sign the peers' certificates. No other authority is trusted. Must be set if and only if a certificate is set.
    /// </summary>
    public string? AuthorityPath { get; init; }

    /// <summary>Whether non-loopback peers may connect without TLS. If so, anyone who can reach the port can read and write all data. Default false.</summary>
    public bool InsecurePeers { get; init; }

    /// <summary>Whether connections use TLS.</summary>
    public bool IsTls => CertificatePath is not null;

    /// <summary>Validates these options for the given endpoints.</summary>
    /// <param name="endpoints">The listen endpoint of this process and the endpoints of all its peers.</param>
    /// <returns>One sentence with values per error; empty if there is none.</returns>
    public IReadOnlyList<string> FindErrors(IEnumerable<PeerEndpoint> endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        List<string> errors = [];
        if (CertificatePath is null != KeyPath is null || CertificatePath is null != AuthorityPath is null)
        {
            errors.Add(
                $"The certificate, key and authority must be set together: " +
                $"CertificatePath is {CertificatePath ?? "not set"}, KeyPath is {KeyPath ?? "not set"}, AuthorityPath is {AuthorityPath ?? "not set"}.");
        }

        if (!IsTls && !InsecurePeers && endpoints.Where(endpoint => !endpoint.IsLoopback).ToList() is { Count: > 0 } beyond)
        {
            errors.Add($"Peers that are not on a loopback address ({string.Join(", ", beyond)}) need mutual TLS. Set a certificate, or use --insecure-peers.");
        }

        return errors;
    }

    /// <summary>Loads the credentials from the files. The credentials reload the files later if they change.</summary>
    /// <param name="datacenter">The name of this datacenter.</param>
    /// <returns>The credentials, which the caller disposes of, or null if no certificate is configured.</returns>
    /// <exception cref="ArgumentException">A file cannot be read, or the certificate does not name the datacenter.</exception>
    public PeerCredentials? Load(string datacenter)
    {
        if (!IsTls)
        {
            return null;
        }

        return new PeerCredentials(datacenter, new CertificateFiles(CertificatePath!, KeyPath!, AuthorityPath!));
    }
}
