using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Backups.ModelStore;

namespace OrleansStore.Storage.Tests.Backups;

[Trait("Category", "Unit")]
public sealed class DamageMarkerTests
{
    private const string Run = "20261227T120000Z-3f9a1c2e-2";
    private const string Finding =
        $"1 objects of backup 20261227T130000Z-3f9a1c2e-5 are missing or altered. All backups since the run of blobs/{Run}/7 are affected.";

    private readonly StoreFolder _folder = new(CallsTo(new MemoryBackupTarget()), Id, keys: null);
    private readonly BackupId _id = BackupId.Create(Id, Noon, 5);

    [Theory]
    [InlineData($"The object 3f9a1c2e000000010000000000000002/chunks/{Run}/1 in file:/backups is damaged: it is missing.", Run, false)]
    [InlineData($"The object 3f9a1c2e000000010000000000000002/manifests/{Run} in file:/backups is damaged: it is truncated or altered.", null, false)]
    [InlineData(Finding, Run, false), InlineData($"{Finding} The next backup writes them again.", Run, true)]
    public void MarkerOfRelease07_IsUnderstood(string text, string? run, bool isRewritten) =>
        Assert.Equal(new DamageMarker(text, run is null ? null : BackupId.Parse(run)) { IsRewritten = isRewritten }, DamageMarker.Parse(text));

    [Theory, InlineData(false), InlineData(true)]
    public async Task Fields_DoNotDependOnTheMessage_AndReleasedServersFindTheirEnding(bool isRewritten)
    {
        await new DamageMarker("Reworded.", BackupId.Parse(Run)) { IsRewritten = isRewritten, Keyspaces = ["media"] }.WriteAsync(_folder, _id, default);

        var marker = (await DamageMarker.ReadAsync(_folder, _id, default))!;

        Assert.Equal((Run, isRewritten, "media"), ($"{marker.Run}", marker.IsRewritten, Assert.Single(marker.Keyspaces!)));
        Assert.Equal(isRewritten ? "Reworded. The next backup writes them again." : "Reworded.", marker.Message);
        Assert.EndsWith(marker.Message, await _folder.ReadTextAsync($"{Area.Damaged}/{_id}", default), StringComparison.Ordinal);
    }

    [Theory, InlineData("orders", "orders media"), InlineData(null, "")]
    public async Task LaterMarker_KeepsTheKeyspacesOfTheEarlierOne(string? keyspace, string expected)
    {
        var damage = _folder.Damage($"{Area.Chunks}/{Run}/1", "it is missing");
        await DamageMarker.Of(damage, "media").WriteAsync(_folder, _id, default);
        await DamageMarker.Of(damage, keyspace).WriteAsync(_folder, _id, default);

        Assert.Equal(expected, string.Join(' ', (await DamageMarker.ReadAsync(_folder, _id, default))!.Keyspaces ?? []));
    }
}
