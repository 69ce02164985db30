using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Certificates;

/// <summary>Collects new certificates for a folder and then writes them. It reuses the authorities of the folder and never changes a file.</summary>
/// <remarks>Peers have their own authority, because the holder of any certificate that it signs is part of the store.</remarks>
internal sealed class CertificateFolder(string folder, DateTimeOffset now, TimeSpan lifetime) : IDisposable
{
    public const string HttpAuthority = "ca";
    public const string PeerAuthority = "peer-ca";

    private readonly Dictionary<string, Authority> _authorities = [];
    private readonly List<(string Path, string Text)> _files = [];

    /// <summary>The file that clients must trust.</summary>
    public string AuthorityPath => AuthorityPathIn(folder);

    /// <summary>The paths of the new files.</summary>
    public IEnumerable<string> Paths => _files.Select(static file => file.Path);

    /// <summary>Returns the file that clients must trust in a folder.</summary>
    public static string AuthorityPathIn(string folder) => Path.Combine(folder, $"{HttpAuthority}.pem");

    /// <summary>Adds the HTTP and peer certificates of one process, and returns its flags.</summary>
    /// <param name="prefix">The start of the file names.</param>
    /// <param name="datacenters">The datacenters of the process.</param>
    /// <param name="hosts">The names and addresses that clients use, in addition to those of loopback.</param>
    public string[] AddServer(string prefix, IReadOnlyList<string> datacenters, IEnumerable<string> hosts)
    {
        var http = Add($"{prefix}http", Find(HttpAuthority, "HTTP").IssueForServer(hosts, now, lifetime));
        var peer = Add($"{prefix}peer", Find(PeerAuthority, "peer").Issue(datacenters[0], datacenters, CertificateUse.Peer, now, lifetime));
        return
        [
            "--http-certificate", http.Certificate, "--http-key", http.Key, "--http-client-authority", AuthorityPath,
            "--peer-certificate", peer.Certificate, "--peer-key", peer.Key, "--peer-authority", PathOf(PeerAuthority, "pem"),
        ];
    }

    /// <summary>Adds a client certificate, and returns the flags of <c>ostore</c> that present it.</summary>
    public string[] AddClient(string name)
    {
        var client = Add($"{name}-client", Find(HttpAuthority, "HTTP").Issue(name, [], CertificateUse.Client, now, lifetime));
        return ["--cert", client.Certificate, "--key", client.Key];
    }

    /// <exception cref="FailureException">One of the files exists. Nothing was written.</exception>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public void Write()
    {
        if (Paths.FirstOrDefault(Path.Exists) is { } existing)
        {
            throw new FailureException(new Failure(
                ExitCode.PreconditionFailed,
                "exists",
                $"{existing} already exists. Nothing was written.",
                "To renew a certificate, delete its .pem and .key files first. A running server keeps the old one until the new files are complete."));
        }

        _files.ForEach(static file => PrivateFile.Create(file.Path, file.Text));
    }

    public void Dispose()
    {
        foreach (var authority in _authorities.Values)
        {
            authority.Dispose();
        }
    }

    private string PathOf(string name, string extension) => Path.Combine(folder, $"{name}.{extension}");

    private (string Certificate, string Key) Add(string name, PemPair pair)
    {
        _files.AddRange((PathOf(name, "key"), pair.Key), (PathOf(name, "pem"), pair.Certificate));
        return (PathOf(name, "pem"), PathOf(name, "key"));
    }

    private Authority Find(string name, string purpose)
    {
        if (!_authorities.TryGetValue(name, out var authority))
        {
            if (Path.Exists(PathOf(name, "pem")))
            {
                authority = Authority.Load(PathOf(name, "pem"), PathOf(name, "key"), now);
            }
            else
            {
                (authority, var pair) = Authority.Create(purpose, now);
                Add(name, pair);
            }

            _authorities.Add(name, authority);
        }

        return authority;
    }
}
