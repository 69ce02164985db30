using OrleansStore.Datacenters.Access;
using OrleansStore.Silo.Hosting;
using OrleansStore.TestKit.Processes;

namespace OrleansStore.Silo.Tests;

/// <summary>The flags of access control. These tests only read settings, and open no port.</summary>
[Trait("Category", "Unit")]
public sealed class AccessSettingsTests
{
    private const string Embedded = "--datacenter dc1 --peers dc1=127.0.0.1:5201 ";
    private const string Orleans = "--datacenter dc1 --engine orleans ";

    [Fact]
    public void Flags_ReachAllDatacenters_OnBothEngines()
    {
        const string Flags = "--access Audit --access-grace 90s --root-token-file root --audit-log audit.log";
        var expected = new AccessControlOptions
        {
            Mode = AccessMode.Audit,
            Grace = TimeSpan.FromSeconds(90),
            RootTokenFile = "root",
            AuditLogFile = "audit.log",
        };

        Assert.All(Reading.Settings(Flags).Datacenters, each => Assert.Equal(expected, each.Orleans().Store.Access));
        Assert.All(Reading.Settings($"{Flags} --engine embedded").Datacenters, each => Assert.Equal(expected, each.Engine().Access));
        Assert.Equal(new AccessControlOptions(), Reading.Settings(Reading.One).Datacenters[0].Engine().Access);
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("0s", 0)]
    [InlineData("250ms", 250)]
    [InlineData("2m", 120_000)]
    public void Grace_IsADuration(string text, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Reading.Settings($"{Reading.One} --access-grace {text}").Datacenters[0].Engine().Access.Grace);

    [Theory]
    [InlineData("--http 127.0.0.1:1 --access on", HttpExposure.Loopback)]
    [InlineData("--http [::1]:1 --public-http http://localhost:1", HttpExposure.Loopback)]
    [InlineData("--http 127.0.0.1:1 --public-http https://dc1.example.com --access on", HttpExposure.Encrypted)]
    [InlineData("--http 0.0.0.0:1 --access audit", HttpExposure.PlainText)]
    [InlineData("--http 0.0.0.0:1 --access on --insecure-http", HttpExposure.Encrypted)]
    [InlineData("--http [::]:1 --access on --http-certificate a.pem --http-key a.key", HttpExposure.Encrypted)]
    public void Exposure_FollowsTheAddressAndTls(string flags, HttpExposure expected)
    {
        Assert.Equal(expected, Reading.Settings(Embedded + flags).Datacenters[0].Engine().Access.Http);
        Assert.Equal(expected, Reading.Settings(Orleans + flags).Datacenters[0].Orleans().Store.Access.Http);
    }

    [Theory]
    [InlineData(Embedded + "--http 192.0.2.1:1")]
    [InlineData(Embedded + "--http 127.0.0.1:1 --public-http https://dc1.example.com")]
    [InlineData(Embedded + "--http 127.0.0.1:1 --peer 0.0.0.0:2 --insecure-peers")]
    [InlineData(Orleans + "--http [::]:1")]
    [InlineData(Orleans + "--http 127.0.0.1:1 --advertise 192.0.2.1 --insecure-peers")]
    [InlineData("--s3 0.0.0.0:1")]
    [InlineData("--etcd 0.0.0.0:1")]
    [InlineData("--consul 0.0.0.0:1 --engine embedded")]
    [InlineData("--consul-dns 0.0.0.0:1")]
    public async Task OpenStore_IsRefusedBeyondLoopback_UnlessItIsChosen(string flags)
    {
        foreach (var mode in (string[])["", " --access audit"])
        {
            var failure = await CredentialCheck.FindFailureAsync(Reading.Settings(flags + mode), TimeProvider.System);
            Assert.Equal(ExitCode.BadSettings, failure?.Code);
            Assert.Matches(@"\n  ostore init store --datacenter dc1=\S+\n", failure?.Message);
        }

        Assert.Null(await CredentialCheck.FindFailureAsync(Reading.Settings($"{flags} --access off"), TimeProvider.System));
    }

    [Theory]
    [InlineData("--access off", true)]
    [InlineData("--access off --http-require-client-certificate=false", false)]
    [InlineData("--access on", false)]
    public void ClientAuthority_KeepsOtherClientsOut_OfAnOpenStore(string flags, bool isRequired) => Assert.Equal(
        isRequired,
        Reading.Settings($"--http-certificate a --http-key b --http-client-authority c {flags}").Datacenters[0].Tls?.RequireClientCertificate);

    [Fact]
    public void AuthorityOfThePeers_IsRefusedForClients_UnderAnyName()
    {
        using var folder = new TestFolder();
        using var peers = new Certificates(folder.Path, "peers");
        File.Copy(peers.Authority, folder.Child("copy.pem"));

        var complaint = Reading.Complaint(
            $"--http-certificate a --http-key b --http-client-authority {folder.Child("copy.pem")} " +
            $"--peer-certificate c --peer-key d --peer-authority {peers.Authority}");

        Assert.Contains("Use a separate authority", complaint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--http 127.0.0.1:1 --s3 0.0.0.0:2 --access on", "without TLS")]
    [InlineData("--http 127.0.0.1:1 --allowed-hosts https://a", "must be host names")]
    [InlineData("--http 0.0.0.0:1 --access on", "Set --http-certificate and --http-key, or --insecure-http")]
    [InlineData("--http 127.0.0.1:1 --access on --insecure-peers", "--insecure-peers gives full access")]
    [InlineData("--http 127.0.0.1:1 --access true", "it must be one of off, audit, on")]
    [InlineData("--http 127.0.0.1:1 --access-grace 10", "--access-grace 10 is not valid")]
    [InlineData("--http 127.0.0.1:1 --access-grace 366d", "at most 365d")]
    [InlineData("--http 127.0.0.1:1 --audit-log=", "--audit-log (empty)")]
    public void Mistake_IsExplained_OnBothEngines(string flags, string expected)
    {
        Assert.Contains(expected, Reading.Complaint(Embedded + flags), StringComparison.Ordinal);
        Assert.Contains(expected, Reading.Complaint(Orleans + flags), StringComparison.Ordinal);
    }
}
