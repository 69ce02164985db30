namespace OrleansStore.Integration;

/// <summary>This release opens the data folders and restores the backups of release 0.3, with their files, users, and data of S3, etcd and Consul.</summary>
[Trait("Category", "Slow")]
public sealed class ThirdReleaseTests : IDisposable
{
    private const string Script = "third.py";
    private const string PlainFacts = "three.json";
    private const string EncryptedFacts = "encrypted.json";

    private readonly ReleasedStore _store = new("e2692fd");

    public void Dispose() => _store.Dispose();

    [ProgramFact(ReleasedStore.Python)]
    public async Task PlainStore_IsOpenedByBothEngines_AndGetsEncrypted()
    {
        _store.UnpackData("three");
        await _store.ServeAsync(_store.Embedded, AssertWholeAsync);

        // A name, the content of a file in its name, and the content of two blocks, which does not compress.
        List<byte[]> samples = ["late/two-blocks"u8.ToArray()];
        await _store.ServeAsync(_store.Orleans, async client =>
        {
            await AssertWholeAsync(client);
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = client.Address };
            foreach (var path in (string[])["early/inline", "early/one-block", "late/one-block"])
            {
                samples.Add((await http.GetByteArrayAsync($"/v1/files/{path}"))[..32]);
            }
        });
        Assert.Equal(samples.Count, Encryption.CountFound(_store.Data, [.. samples]));

        await _store.ServeAsync($"{_store.Orleans} --encryption-key-file master.key", async client =>
        {
            await _store.AwaitEncryptedAsync();
            await AssertWholeAsync(client);
        });
        Assert.Equal(0, Encryption.CountFound(_store.Data, [.. samples]));

        async Task AssertWholeAsync(StoreClient client)
        {
            await StoredDataTests.AssertReleasedRecordsAsync(client);
            await SecondReleaseContents.AssertPresentAsync(client, "consul", "etcd", "media");
            await _store.CheckAsync(Script, PlainFacts);
        }
    }

    [ProgramFact(ReleasedStore.Python)]
    public async Task EncryptedStore_IsOpenedByBothEngines()
    {
        _store.UnpackData("encrypted");
        foreach (var engine in (string[])[_store.Orleans, _store.Embedded])
        {
            await _store.ServeAsync($"{engine} --encryption-key-file master.key", async _ =>
            {
                await _store.AwaitEncryptedAsync();
                await _store.CheckAsync(Script, EncryptedFacts);
            });
        }
    }

    [ProgramFact(ReleasedStore.Python)]
    public Task PlainBackup_IsRestored_OnOrleans() => RestorePlainAsync(_store.Orleans);

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task PlainBackup_IsRestored_OnTheEmbeddedEngine() => RestorePlainAsync(_store.Embedded);

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task EncryptedBackup_IsRestored_OnOrleans() => RestoreEncryptedAsync(_store.Orleans);

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task EncryptedBackup_IsRestored_OnTheEmbeddedEngine() => RestoreEncryptedAsync(_store.Embedded);

    // This backup is incremental, so it also needs the objects of the full one.
    private Task RestorePlainAsync(string engine) => _store.RestorePlainAsync(engine, "20261228T084240Z-83ce0dc0-16", async client =>
    {
        await StoredDataTests.AssertReleasedRecordsAsync(client);
        await _store.CheckAsync(Script, PlainFacts, "--restored");
    });

    private Task RestoreEncryptedAsync(string engine) =>
        _store.RestoreEncryptedAsync(engine, "20261228T083658Z-fcff3b88-6", _ => _store.CheckAsync(Script, EncryptedFacts, "--restored"));
}
