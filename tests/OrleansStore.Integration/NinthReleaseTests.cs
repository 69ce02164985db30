namespace OrleansStore.Integration;

/// <summary>This release opens the data folders of release 0.9, restores its backup and imports its export, with their indexes, jobs and history.</summary>
/// <remarks>The checks change the data, so each test has a copy of its own.</remarks>
[Trait("Category", "Slow")]
public sealed class NinthReleaseTests : IDisposable
{
    private const string Script = "ninth.py";
    private const string Facts = "ninth.json";

    private readonly ReleasedStore _store = new("16ba8c3e") { Buckets = "auto" };

    public void Dispose() => _store.Dispose();

    [ProgramFact(ReleasedStore.Python, ReleasedStore.FakeTime)]
    public Task Store_IsOpened_OnOrleans() => OpenAsync("three", Facts, _store.Orleans);

    [ProgramFact(ReleasedStore.Python, ReleasedStore.FakeTime), Trait("Category", "Long")]
    public Task Store_IsOpened_OnTheEmbeddedEngine() => OpenAsync("three", Facts, _store.Embedded);

    [ProgramFact(ReleasedStore.Python, ReleasedStore.FakeTime)]
    public Task EncryptedStore_IsOpened_OnTheEmbeddedEngine() =>
        OpenAsync("encrypted", "encrypted.json", $"{_store.Embedded} --encryption-key-file master.key");

    [ProgramFact(ReleasedStore.Python)]
    public Task Backup_IsRestored() => _store.RestoreAsync(
        $"{_store.Orleans} --backup-target main=file:targets/main",
        """{"backup":"20270109T143808Z-2d4ed4f8-1799505351018004"}""",
        _ => _store.CheckAsync(Script, Facts, "--restored"));

    // The import reports the unique index that had already failed in the exported store.
    [ProgramFact(ReleasedStore.Python)]
    public Task Export_IsImported() => _store.ImportAsync(_store.Embedded, _ => _store.CheckAsync(Script, Facts, "--imported"), exitCode: 1);

    private async Task OpenAsync(string archive, string facts, string flags)
    {
        await _store.UnpackSparseDataAsync(archive);
        _store.SetClockBack(facts);

        // The first check finalizes the upgrade and takes snapshots, which the second start reads.
        await _store.ServeAsync(flags, _ => _store.CheckAsync(Script, facts));
        await _store.ServeAsync(flags, _ => _store.CheckAsync(Script, facts, "--again"));
    }
}
