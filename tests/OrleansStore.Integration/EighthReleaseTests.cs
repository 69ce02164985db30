using System.Text.Json;
using OrleansStore.Client;
using OrleansStore.Integration.EighthRelease;

namespace OrleansStore.Integration;

/// <summary>This release opens the data folders of release 0.8, restores its backups and imports its export, each with its documents and jobs.</summary>
/// <remarks>The checks change the data, so each test has a copy of its own.</remarks>
[Trait("Category", "Slow")]
public sealed class EighthReleaseTests : IDisposable
{
    private const string Targets = "--backup-target main=file:targets/main,second=file:targets/second";

    private readonly ReleasedStore _store = new("4b9c001") { Buckets = "auto" };

    public void Dispose() => _store.Dispose();

    [ProgramFact(ReleasedStore.Python)]
    public Task Store_IsOpened_OnOrleans() => OpenAsync(_store.Orleans);

    [ProgramFact(ReleasedStore.Python)]
    public Task Store_IsOpened_OnTheEmbeddedEngine() => OpenAsync(_store.Embedded);

    [ProgramFact(ReleasedStore.Python)]
    public Task Backup_IsRestored_OnOrleans() => RestoreAsync(_store.Orleans, "20270105T033606Z-8c2a5d92-1153");

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task BackupOfTheSecondTarget_IsRestored_OnTheEmbeddedEngine() => RestoreAsync(_store.Embedded, "20270105T033607Z-8c2a5d92-1157");

    [ProgramFact(ReleasedStore.Python), Trait("Category", "Long")]
    public Task EarlyBackup_IsRestoredByItsTime() => _store.RestoreAsync(
        $"{_store.Embedded} {Targets}", """{"at":"2027-01-05T03:35:40.573Z"}""", client => AssertRecordsAsync(client, "--restored=1"));

    [ProgramFact(ReleasedStore.Python)]
    public Task Export_IsImported() => _store.ImportAsync(_store.Embedded, client => AssertWholeAsync(client, "--imported"));

    private async Task OpenAsync(string engine)
    {
        await _store.UnpackSparseDataAsync("three");
        await _store.ServeAsync(engine, async client =>
        {
            Assert.Equal("9", (await client.SendAsync("GET", "/v1/version"))["formatLevel"]);
            using var store = new HttpStore(new StoreClientOptions { Endpoints = [_store.Endpoint], Timeout = TimeSpan.FromSeconds(60) });
            await AssertRecordsAsync(client);
            await store.FinalizeUpgradeAsync();
            await AssertLayersAsync();
        });
    }

    private Task RestoreAsync(string engine, string backup) =>
        _store.RestoreAsync($"{engine} {Targets}", $$"""{"backup":"{{backup}}"}""", client => AssertWholeAsync(client, "--restored"));

    private async Task AssertRecordsAsync(StoreClient client, params string[] options)
    {
        await StoredDataTests.AssertReleasedRecordsAsync(client);
        await _store.CheckAsync("eighth.py", "eighth.json", options);
    }

    private async Task AssertWholeAsync(StoreClient client, params string[] options)
    {
        await AssertRecordsAsync(client, options);
        await AssertLayersAsync();
    }

    private async Task AssertLayersAsync()
    {
        var timeout = TimeSpan.FromSeconds(60);
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [_store.Endpoint], Timeout = timeout });
        using var web = new HttpStore(new StoreClientOptions { Endpoints = [_store.Endpoint], Timeout = timeout, JsonOptions = JsonSerializerOptions.Web });
        await new ReleasedDocuments(store, web, _store.Endpoint).CheckAsync();
        await new ReleasedJobs(store, web).CheckAsync();
    }
}
