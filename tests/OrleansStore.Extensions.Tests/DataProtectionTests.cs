using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Integration")]
public sealed class DataProtectionTests : StoreTest
{
    [Fact]
    public async Task Instances_ShareOneKey_AndItsRevocation()
    {
        var cookie = Instance(Patient).GetDataProtector("cookie").Protect("alice");

        Assert.Equal("alice", Instance(Patient).GetDataProtector("cookie").Unprotect(cookie));
        Assert.Null(Assert.Single(await ScanAsync("data-protection/{default}/")).ExpiresAt);
        Assert.Throws<CryptographicException>(() => Instance(Patient, "other").GetDataProtector("cookie").Unprotect(cookie));
        var keys = Instance(Patient).GetRequiredService<IKeyManager>();
        keys.RevokeKey(Assert.Single(keys.GetAllKeys()).KeyId);
        Assert.Contains("revoked", Assert.Throws<CryptographicException>(() => Instance(Patient).GetDataProtector("cookie").Unprotect(cookie)).Message);
    }

    [Fact]
    public void UnreachableStore_IsAnError_AndNotAnEmptyRing()
    {
        Store.Disconnect();

        Assert.Throws<StoreException>(() => Instance(Impatient).GetRequiredService<IKeyManager>().GetAllKeys());
        Assert.Throws<CryptographicException>(() => Instance(Impatient).GetDataProtector("cookie").Protect("alice"));
    }

    [Fact]
    public async Task DamagedRecord_IsNamed_AndNoKeyIsCreated()
    {
        await PutAsync("data-protection/{default}/broken", "<key");

        var error = Assert.Throws<CryptographicException>(() => Instance(Patient).GetDataProtector("cookie").Protect("alice"));

        Assert.Contains("{default}/broken", error.InnerException!.Message);
        Assert.Single(await ScanAsync(""));
        Assert.Throws<ArgumentException>(() => Instance(Patient, "a}/b"));
    }

    private ServiceProvider Instance(string connectionString, string ring = "default") =>
        Services(connectionString, services => services.AddDataProtection().PersistKeysToOrleansStore(ring));
}
