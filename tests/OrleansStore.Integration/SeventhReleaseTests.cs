using System.Net;

namespace OrleansStore.Integration;

/// <summary>This release opens the data folders of release 0.7, which was killed amid transactions, and restores its backups in layers.</summary>
[Trait("Category", "Slow")]
public sealed class SeventhReleaseTests : IDisposable
{
    private const string LastStage = "20270104T021305Z-c305c96e-274";

    private readonly ReleasedStore _store = new("a57c5e8");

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
    public Task Backup_IsRestored_OnOrleans() => _store.RestorePlainAsync(_store.Orleans, LastStage, client => AssertWholeAsync(client, "--restored"));

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task Backup_IsRestored_OnTheEmbeddedEngine() =>
        _store.RestorePlainAsync(_store.Embedded, LastStage, client => AssertWholeAsync(client, "--restored"));

    private async Task AssertWholeAsync(StoreClient client, params string[] options)
    {
        await StoredDataTests.AssertReleasedRecordsAsync(client);
        await _store.CheckAsync("seventh.py", "seventh.json", options);
    }
}
