using System.Net;

namespace OrleansStore.Integration;

/// <summary>This release opens the data folders and restores the backups of release 0.6, with their delete markers, retention and dropped history.</summary>
[Trait("Category", "Slow")]
public sealed class SixthReleaseTests : IDisposable
{
    private readonly ReleasedStore _store = new("5a5ace7");

    public void Dispose() => _store.Dispose();

    [ProgramFact(ReleasedStore.Python)]
    public async Task Store_IsOpenedByBothEngines_AndIsUpgraded()
    {
        await _store.UnpackSparseDataAsync("three");
        await _store.ServeAsync(_store.Embedded, async client =>
        {
            await AssertWholeAsync(client);
            var version = await client.SendAsync("GET", "/v1/version");
            Assert.Equal("9", version["formatLevel"]);
            var finalized = await client.SendAsync("POST", "/v1/version/finalize");
            Assert.Equal((HttpStatusCode.OK, version["newestLevel"]), (finalized.Status, finalized["formatLevel"]));
        });
        await _store.ServeAsync(_store.Orleans, client => AssertWholeAsync(client));
    }

    [ProgramFact(ReleasedStore.Python)]
    public Task Backup_IsRestored_OnOrleans() => RestoreAsync(_store.Orleans);

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task Backup_IsRestored_OnTheEmbeddedEngine() => RestoreAsync(_store.Embedded);

    private Task RestoreAsync(string engine) =>
        _store.RestorePlainAsync(engine, "20270102T232353Z-02b696b6-254", client => AssertWholeAsync(client, "--restored"));

    private async Task AssertWholeAsync(StoreClient client, params string[] options)
    {
        await StoredDataTests.AssertReleasedRecordsAsync(client);
        await _store.CheckAsync("sixth.py", "sixth.json", options);
    }
}
