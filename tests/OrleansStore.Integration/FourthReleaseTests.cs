using System.Net;

namespace OrleansStore.Integration;

/// <summary>This release opens the data folders and restores the backups of release 0.4, with their tables, splits and added silos.</summary>
[Trait("Category", "Slow")]
public sealed class FourthReleaseTests : IDisposable
{
    private const string Script = "fourth.py";
    private const string PlainFacts = "fourth.json";
    private const string EncryptedFacts = "encrypted.json";
    private const string PublicBuckets = "--s3-public-buckets site-early,site-late";

    private readonly ReleasedStore _store = new("f5b0a49");

    private string Orleans => $"{_store.Orleans} {PublicBuckets}";

    private string Embedded => $"{_store.Embedded} {PublicBuckets}";

    public void Dispose() => _store.Dispose();

    [ProgramFact(ReleasedStore.Python)]
    public async Task PlainStore_IsOpenedByBothEngines_AndIsUpgraded()
    {
        _store.UnpackData("three");
        await _store.ServeAsync(Embedded, async client =>
        {
            await AssertWholeAsync(client);
            var version = await client.SendAsync("GET", "/v1/version");
            Assert.Equal("9", version["formatLevel"]);
            var finalized = await client.SendAsync("POST", "/v1/version/finalize");
            Assert.Equal((HttpStatusCode.OK, version["newestLevel"]), (finalized.Status, finalized["formatLevel"]));
        });
        await _store.ServeAsync(Orleans, client => AssertWholeAsync(client));
    }

    [ReleasedDataFact(ReleasedStore.Python)]
    public Task StoreWithSixSilos_IsOpened_AtOtherAddresses()
    {
        _store.UnpackData("silos");
        _store.Silos = 2 * Cluster.Size;
        return _store.ServeAsync($"{Orleans} --silos 2", client => AssertWholeAsync(client, "--silos"));
    }

    [ReleasedDataFact(ReleasedStore.Python), Trait("Category", "Long")]
    public async Task EncryptedStore_IsOpenedByBothEngines()
    {
        _store.UnpackData("encrypted");
        foreach (var engine in (string[])[Orleans, Embedded])
        {
            await _store.ServeAsync($"{engine} --encryption-key-file master.key", async _ =>
            {
                await _store.AwaitEncryptedAsync();
                await _store.CheckAsync(Script, EncryptedFacts);
            });
        }
    }

    [ProgramFact(ReleasedStore.Python)]
    public Task PlainBackup_IsRestored_OnOrleans() => RestorePlainAsync(Orleans);

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task PlainBackup_IsRestored_OnTheEmbeddedEngine() => RestorePlainAsync(Embedded);

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task EncryptedBackup_IsRestored_OnOrleans() => RestoreEncryptedAsync(Orleans);

    [ProgramFact(ReleasedStore.Python)]
    public Task EncryptedBackup_IsRestored_OnTheEmbeddedEngine() => RestoreEncryptedAsync(Embedded);

    private async Task AssertWholeAsync(StoreClient client, params string[] options)
    {
        await StoredDataTests.AssertReleasedRecordsAsync(client);
        await SecondReleaseContents.AssertPresentAsync(client, "consul", "etcd", "media", "nearby", "sorted");
        await _store.CheckAsync("third.py", "third.json");
        await _store.CheckAsync(Script, PlainFacts, options);
    }

    // Six silos wrote this backup as an increment to one from before the splits.
    private Task RestorePlainAsync(string engine) => _store.RestorePlainAsync(engine, "20261230T055441Z-9953811c-275", async client =>
    {
        await StoredDataTests.AssertReleasedRecordsAsync(client);
        await _store.CheckAsync(Script, PlainFacts, "--restored");
        await _store.CheckAsync("third.py", "third.json", "--restored");
    });

    private Task RestoreEncryptedAsync(string engine) =>
        _store.RestoreEncryptedAsync(engine, "20261230T055744Z-5a96f08b-8", _ => _store.CheckAsync(Script, EncryptedFacts, "--restored"));
}
