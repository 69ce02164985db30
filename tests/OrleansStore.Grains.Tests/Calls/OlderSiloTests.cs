using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Client.Tests.Support;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>Orleans skips fields that it does not know, so a request must fail on an older silo in some other way.</summary>
[Trait("Category", "Unit")]
public sealed class OlderSiloTests
{
    // The scripted router has only the methods of the first release. Like such a silo, it answers every scan with the present.
    private readonly ScriptedRouter _firstRelease = new(() => new ScanAnswer { Status = ReadStatus.Found });

    private GrainStore Store => new(_firstRelease, new GrainStoreOptions(), new SteppedTime());

    [Fact]
    public async Task ReadsOfThePast_Fail_InsteadOfReturningThePresent()
    {
        var (revision, time) = (new Revision(3), DateTimeOffset.UnixEpoch.AddYears(50));

        await Assert.ThrowsAsync<StoreException>(() => Store.GetAsync(StoreKey.FromText("a"), new ReadOptions { Revision = revision }).AsTask());
        await Assert.ThrowsAsync<StoreException>(() => Store.ScanAsync(new ScanOptions { Revision = revision }).ToListAsync().AsTask());
        await Assert.ThrowsAsync<StoreException>(() => Store.ScanAsync(new ScanOptions { At = time }).ToListAsync().AsTask());
        await Assert.ThrowsAsync<StoreException>(() => Store.ScanAsync(new ScanOptions { At = time, OnlyDeleted = true }).ToListAsync().AsTask());

        Assert.Equal(0, _firstRelease.Calls);
    }

    [Fact]
    public async Task ScanOfThePresent_StillWorks()
    {
        Assert.Empty(await Store.ScanAsync(new ScanOptions()).ToListAsync());
        Assert.Equal(1, _firstRelease.Calls);
    }
}
