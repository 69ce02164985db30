using System.Security.Cryptography.X509Certificates;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Encryption;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>The warnings about protection that is missing or about to end.</summary>
[Trait("Category", "Simulation")]
public sealed class ProtectionTests : IDisposable
{
    private readonly TestKeyFile _key = new();
    private readonly Certificates _authority = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void EmptyDatacenterWithoutAKey_IsRefused_UntilItHasOne(bool isFounder)
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Encryption = _key.Options }, starts: !isFounder);
        store.Configure(3, own => own with { Encryption = new EncryptionOptions() });
        if (isFounder)
        {
            store.Numbers.ToList().ForEach(number => store.Start(number));
        }
        else
        {
            EncryptionCalls.WriteSecrets(store, 4);
            store.Replace(3);
        }

        for (var start = 0; start < 2; start++)
        {
            store.World.RunUntil(() => store.Failure is not null, TimeSpan.FromSeconds(30));
            Assert.StartsWith("dc3 has no master key", store.Failure?.GetBaseException().Message, StringComparison.Ordinal);
            Assert.Empty(EncryptionCalls.FindSecrets(store.DiskOf(3)));
            store.Kill(3);
            store.Start(3, own => start == 0 ? own : own with { Encryption = _key.Options });
        }

        store.AwaitReady();
    }

    [Fact]
    public void EveryDatacenterWarns_WhileAReplacedOneHasNoKey()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Encryption = _key.Options });
        store.Configure(3, own => own with { Encryption = new() { AllowsPlaintext = true } });
        store.Replace(3);
        store.AwaitReady();
        store.World.RunFor(TimeSpan.FromSeconds(30));

        Assert.All([1, 2, 3], number =>
        {
            var warning = Warning(store, ReadinessCodes.ProtectionDiffers, number);
            Assert.StartsWith("Encryption at rest is on in dc1, dc2 and off in dc3.", warning, StringComparison.Ordinal);
            Assert.Single(store.LogOf(number).Lines, line => line.Text == warning);
        });

        EncryptionCalls.Restart(store, 3, _key.Options);
        store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.All([1, 2, 3], number => Assert.Null(Warning(store, ReadinessCodes.ProtectionDiffers, number)));
    }

    [Theory]
    [InlineData("clientAuth")]
    [InlineData("do not validate")]
    public void PeerCertificate_IsNotReplacedByOneThatPeersRefuse(string reason)
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 2 });
        using var stranger = new Certificates();
        using var credentials = Write(_authority.Sign("dc1")).Load("dc1")!;
        var good = credentials.Certificate.SerialNumber;
        credentials.Watch(new RecordingLogger(), TimeProvider.System);
        credentials.ReportTo(store[1].Store);

        Write(reason == "clientAuth" ? _authority.Sign("dc1", forClients: false) : stranger.Sign("dc1"));
        credentials.ForServer();
        Assert.Equal(good, credentials.Certificate.SerialNumber);
        Assert.Contains(reason, Warning(store, ReadinessCodes.CertificateUnusable), StringComparison.Ordinal);

        Write(_authority.Sign("dc1"));
        credentials.ForServer();
        Assert.NotEqual(good, credentials.Certificate.SerialNumber);
        Assert.Null(Warning(store, ReadinessCodes.CertificateUnusable));
    }

    [Fact]
    public void Inventory_WarnsOfAnExpiry_AndOfAnAuthorityThatKeepsNoClientOut()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 2 });
        using var credentials = Write(_authority.Sign("dc1")).Load("dc1")!;
        credentials.ReportTo(store[1].Store);
        var (inventory, now) = (store[1].Store.Access!.Certificates, TimeProvider.System.GetUtcNow());
        Assert.Equal(ReadinessCodes.CertificateExpiring, Assert.Single(inventory.ListWarnings(AccessMode.Off, now.AddDays(2))).Code);

        inventory.Http = inventory.Peer;
        Assert.NotNull(Warning(store, ReadinessCodes.ClientCertificateOptional));
        Assert.Empty(inventory.ListWarnings(AccessMode.On, now));
        inventory.RequiresClientCertificate = true;
        Assert.Null(Warning(store, ReadinessCodes.ClientCertificateOptional));
    }

    public void Dispose()
    {
        _authority.Dispose();
        _key.Dispose();
    }

    private static string? Warning(VirtualCluster store, string code, int number = 1) =>
        store[number].Store.Readiness.Reasons.SingleOrDefault(reason => reason.Code == code && !reason.IsBlocking)?.Text;

    private PeerSecurityOptions Write(X509Certificate2 certificate)
    {
        using var owned = certificate;
        using var key = certificate.GetECDsaPrivateKey()!;
        var (pair, authority) = (Path.Combine(_key.Folder, "peer.pem"), Path.Combine(_key.Folder, "ca.pem"));
        File.WriteAllLines(pair, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        File.WriteAllText(authority, _authority.Authority.ExportCertificatePem());
        return new PeerSecurityOptions { CertificatePath = pair, KeyPath = pair, AuthorityPath = authority };
    }
}
