using System.Security.Cryptography.X509Certificates;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Datacenters.Links;

namespace OrleansStore.Cli.Tests.Security;

[Trait("Category", "Unit")]
public sealed class CertificatesTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string Folder => Path.Combine(_folder.Path, "tls");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Datacenters_GetCertificatesForTheirNamesAndHosts_InPrivateFiles()
    {
        var made = (await RunAsync("--datacenter", "eu_1=10.0.1.1,*.example.com,[fd00::1]", "--datacenter", "dc2", "-o", "json")).Ends(ExitCode.Ok).Json;

        using var http = Load("eu_1-http");
        using var peer = new PeerSecurityOptions
        {
            CertificatePath = PathOf("eu_1-peer.pem"),
            KeyPath = PathOf("eu_1-peer.key"),
            AuthorityPath = PathOf("peer-ca.pem"),
        }.Load("eu_1");
        Assert.All(["10.0.1.1", "a.example.com", "fd00::1", "localhost", "127.0.0.1"], host => Assert.True(http.MatchesHostname(host), host));
        Assert.NotNull(PeerCredentials.FindNameMismatch(peer!.Certificate, "dc2"));
        Assert.Contains(PathOf("dc2-http.key"), made.GetProperty("servers").GetProperty("dc2").EnumerateArray().Select(flag => flag.GetString()));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(Folder));
            foreach (var file in Directory.GetFiles(Folder))
            {
                Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
            }
        }
    }

    [Fact]
    public async Task LaterRun_AddsAClient_ThatPeersDoNotTrust_AndNeverOverwrites()
    {
        (await RunAsync()).Ends(ExitCode.Ok);
        (await RunAsync("--client", "dc1")).Ends(ExitCode.Ok);
        var before = Snapshot();

        var refused = await RunAsync("--client", "bob", "--client", "dc1");
        (await RunAsync()).Ends(ExitCode.PreconditionFailed);

        Assert.Contains("dc1-client.key already exists", refused.Ends(ExitCode.PreconditionFailed).Errors);
        Assert.Equal(before, Snapshot());
        Assert.Equal((true, false), (IsSigned("dc1-client", "ca"), IsSigned("dc1-client", "peer-ca")));
        Assert.Equal((true, false), (IsSigned("peer", "peer-ca"), IsSigned("http", "peer-ca")));

        string[] Snapshot() => [.. Directory.GetFiles(Folder).Order().Select(File.ReadAllText)];
    }

    [Theory]
    [InlineData("invalid name 'a/b'", "--client", "a/b")]
    [InlineData("invalid name 'dc1,dc2'", "--datacenter", "dc1,dc2")]
    [InlineData("names DC1 twice", "--datacenter", "dc1", "--datacenter", "DC1")]
    [InlineData("invalid host 'a.example:5101'", "--datacenter", "dc1=a.example:5101")]
    [InlineData("invalid host '10.0.1.1:5101'", "--datacenter", "dc1=10.0.1.1:5101")]
    [InlineData("invalid host '10.1'", "--datacenter", "dc1=10.1")]
    [InlineData("invalid host ''", "--datacenter", "dc1=")]
    [InlineData("--valid-for is '0s'", "--valid-for", "0s")]
    public async Task InvalidArguments_WriteNothing(string reason, params string[] arguments)
    {
        Assert.Contains(reason, (await RunAsync(arguments)).Ends(ExitCode.Usage).Errors);
        Assert.False(Directory.Exists(Folder));
    }

    private Task<CliResult> RunAsync(params string[] arguments) =>
        new Ostore(new Uri("https://127.0.0.1:1")) { Variables = { ["OSTORE_CA"] = PathOf("ca.pem") } }.RunAsync(["certificates", Folder, .. arguments]);

    private string PathOf(string name) => Path.Combine(Folder, name);

    private X509Certificate2 Load(string name) => X509Certificate2.CreateFromPemFile(PathOf($"{name}.pem"), PathOf($"{name}.key"));

    private bool IsSigned(string name, string authority)
    {
        using var certificate = Load(name);
        using var chain = new X509Chain { ChainPolicy = { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck } };
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(PathOf($"{authority}.pem"));
        return chain.Build(certificate);
    }
}
