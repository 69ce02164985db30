using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

[Trait("Category", "Integration")]
public sealed class ClientCertificateTests
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();

    [LinuxFact]
    public async Task Cert_IsAcceptedByAServerThatKnowsOnlyTheRoot_AndIsRefusedWithoutTls()
    {
        using var root = Issue("root", issuer: null, isAuthority: true);
        using var intermediate = Issue("intermediate", root, isAuthority: true);
        using var client = Issue("client", intermediate, isAuthority: false);
        using var serverCertificate = Issue("127.0.0.1", root, isAuthority: false);
        using var folder = new TestFolder();
        var (chainFile, rootFile) = (Path.Combine(folder.Path, "client.pem"), Path.Combine(folder.Path, "root.pem"));
        using var key = client.GetECDsaPrivateKey()!;
        await File.WriteAllLinesAsync(chainFile, [client.ExportCertificatePem(), intermediate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        await File.WriteAllTextAsync(rootFile, root.ExportCertificatePem());
        await using var server = new TlsServer(serverCertificate, root);
        string[] arguments = ["get", "a", "--ca", rootFile, "--cert", chainFile];

        var secure = await new Ostore(new UriBuilder(server.Address) { Scheme = "https" }.Uri).RunAsync(arguments);
        var plain = await new Ostore(server.Address).RunAsync(arguments);

        Assert.Equal("x", secure.Ends(ExitCode.Ok).Output);
        Assert.Contains("no endpoint begins with https://", plain.Ends(ExitCode.Usage).Errors);
    }

    [LinuxFact]
    public async Task RunningCommand_ReconnectsWithRenewedFiles()
    {
        using var former = Issue("former", issuer: null, isAuthority: true);
        using var root = Issue("root", issuer: null, isAuthority: true);
        using var serverCertificate = Issue("127.0.0.1", root, isAuthority: false);
        using var folder = new TestFolder();
        var (chainFile, rootFile) = (Path.Combine(folder.Path, "client.pem"), Path.Combine(folder.Path, "root.pem"));
        Write(former);
        await using var server = new TlsServer(serverCertificate, root) { InsteadOfFirstConnection = () => Write(root) };

        var run = await new Ostore(new UriBuilder(server.Address) { Scheme = "https" }.Uri)
            .RunAsync("get", "a", "--ca", rootFile, "--cert", chainFile, "--timeout", "60s");

        Assert.Equal("x", run.Ends(ExitCode.Ok).Output);

        void Write(X509Certificate2 authority)
        {
            using var client = Issue("client", authority, isAuthority: false);
            using var key = client.GetECDsaPrivateKey()!;
            File.WriteAllLines(chainFile, [client.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
            File.WriteAllText(rootFile, authority.ExportCertificatePem());
        }
    }

    [LinuxFact]
    public async Task CertificateProvider_IsCalledForEachConnection_AlsoAfterItFailed()
    {
        using var root = Issue("root", issuer: null, isAuthority: true);
        using var intermediate = Issue("intermediate", root, isAuthority: true);
        using var former = Issue("client", issuer: null, isAuthority: false);
        using var renewed = Issue("client", intermediate, isAuthority: false);
        using var serverCertificate = Issue("127.0.0.1", root, isAuthority: false);
        var (current, calls) = (new X509Certificate2Collection(former), 0);
        await using var server = new TlsServer(serverCertificate, root) { InsteadOfFirstConnection = () => current = [renewed, intermediate] };
        using var store = new HttpStore(new StoreClientOptions
        {
            Endpoints = [new UriBuilder(server.Address) { Scheme = "https" }.Uri],
            LearnsEndpoints = false,
            Timeout = TimeSpan.FromSeconds(60),
            TrustedAuthorities = [root],
            ClientCertificateProvider = () => Interlocked.Increment(ref calls) == 1 ? throw new IOException("The file is being replaced.") : current,
        });

        var item = await store.GetAsync("a");

        Assert.Equal("x"u8.ToArray(), item!.Value.ToArray());
    }

    [LinuxFact]
    public async Task Handshake_MayTakeLongerThanTheConnectTimeout()
    {
        using var root = Issue("root", issuer: null, isAuthority: true);
        using var client = Issue("client", root, isAuthority: false);
        using var serverCertificate = Issue("127.0.0.1", root, isAuthority: false);
        var connectTimeout = TimeSpan.FromMilliseconds(300);
        await using var server = new TlsServer(serverCertificate, root, handshakeDelay: 2 * connectTimeout);
        var options = new StoreClientOptions
        {
            Endpoints = [new UriBuilder(server.Address) { Scheme = "https" }.Uri],
            LearnsEndpoints = false,
            ConnectTimeout = connectTimeout,
            Timeout = TimeSpan.FromSeconds(60),
            ClientCertificate = client,
        };
        options.TrustedAuthorities.Add(root);
        using var store = new HttpStore(options);

        var item = await store.GetAsync("a");

        Assert.Equal("x"u8.ToArray(), item!.Value.ToArray());
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, bool isAuthority)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        if (issuer is null)
        {
            return request.CreateSelfSigned(Now.AddDays(-1), Now.AddDays(1));
        }

        using var certificate = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, RandomNumberGenerator.GetBytes(8));
        return certificate.CopyWithPrivateKey(key);
    }

    private sealed class TlsServer(X509Certificate2 certificate, X509Certificate2 root, TimeSpan handshakeDelay = default) : LoopbackServer
    {
        private int _connections;

        public Action? InsteadOfFirstConnection { get; init; }

        protected override async Task ServeAsync(TcpClient connection)
        {
            if (InsteadOfFirstConnection is { } act && Interlocked.Increment(ref _connections) == 1)
            {
                act();
                return;
            }

            await Task.Delay(handshakeDelay, Stopped);
            var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.Add(root);
            await using var stream = new SslStream(connection.GetStream());
            await stream.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions { ServerCertificate = certificate, ClientCertificateRequired = true, CertificateChainPolicy = policy },
                Stopped);
            using var reader = new StreamReader(stream);
            while (await reader.ReadLineAsync(Stopped) is { } line)
            {
                if (line.Length == 0)
                {
                    await stream.WriteAsync(ScriptedReply.Value("x").Bytes, Stopped);
                }
            }
        }
    }
}
