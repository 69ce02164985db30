using System.Buffers.Binary;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Writing;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Backups.ModelStore;

namespace OrleansStore.Storage.Tests.Backups;

[Trait("Category", "Property")]
public sealed class LayerTests
{
    private readonly MemoryBackupTarget _target = new();
    private readonly ModelStore _store = new(1) { UsesLayers = true };
    private ulong _sequence;

    private StoreFolder Folder => new(CallsTo(_target), Id, keys: null);

    [Fact]
    public async Task GoldenBackup_IsRead()
    {
        using var golden = new StreamReader(typeof(LayerTests).Assembly.GetManifestResourceStream("backup-3-plain.txt")!);
        foreach (var line in (await golden.ReadToEndAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            _target.Objects[line.Split(' ')[0]] = Convert.FromBase64String(line.Split(' ')[1]);
        }

        var expected = new ModelStore(1).Put(0, "a", "2").Put(0, "blob-1", "2").Put(0, "c", "3").Describe();
        Assert.Equal(expected, await ReadAsync(Folder, BackupId.Create(Id, Noon, 3)));
    }

    [Theory, InlineData(1, false), InlineData(2, true), InlineData(3, false)]
    public async Task Backups_EqualTheStore_AfterRandomChangesAndPruning(int seed, bool isEncrypted)
    {
        var (random, folder) = (new Random(seed), new StoreFolder(CallsTo(_target), Id, isEncrypted ? Keys('a') : null));
        Dictionary<BackupId, List<string>> kept = [];
        for (var round = 0; round < 25; round++)
        {
            // Large values make several chunks in each level. Keys also fall before and after all earlier ones.
            for (var changes = round == 0 ? 100 : random.Next(1 << random.Next(6)); changes > 0; changes--)
            {
                var record = Record($"{(random.Next(4) == 0 ? "blob" : "")}{random.Next(100 - round, 200 + round):d3}", new byte[random.Next(30_000)]);
                _store.Delete(0, record.Key);
                _ = random.Next(3) > 0 ? _store.Put(0, record) : null;
            }

            var summary = (await _store.BackUpAsync(folder, ++_sequence)).Summary;
            kept.Add(summary.Id, _store.Describe());
            Assert.Equal(kept[summary.Id].Count, summary.Records);
            if (kept.Keys.ElementAt(random.Next(kept.Count)) is var doomed && doomed != summary.Id && random.Next(4) > 0)
            {
                await PrunerOf(folder).DeleteAsync(doomed, default);
                kept.Remove(doomed);
            }
        }

        foreach (var (id, expected) in kept)
        {
            await VerifyAsync(folder, id);
            Assert.Equal(expected, await ReadAsync(folder, id));
        }
    }

    [Fact]
    public async Task Layers_StayWithinTheirLimit_WhenEachIsSmallerThanTheLast()
    {
        List<int> layers = [];
        for (var size = 12; size > 0; size--)
        {
            Enumerable.Range(0, size).ToList().ForEach(i => _store.Put(0, $"{size}-{i}", "1"));
            layers.Add((await BackUpAsync()).Keyspaces[0].Buckets[0].Layers?.Count ?? 0);
        }

        Assert.Equal([0, 1, 2, 3, 4, 5, 6, 7, 8, 1, 2, 3], layers);
    }

    [Fact]
    public async Task DeletedRecord_LeavesTheObjectsOfNewBackups_WithinADay()
    {
        await BackUpAsync(store => store.Put(0, "a", "1").Put(0, "secret", "1"));
        _store.Delete(0, StoreKey.FromText("secret"));
        Assert.NotNull((await BackUpAsync()).Keyspaces[0].Buckets[0].Layers);

        var bucket = (await _store.BackUpAsync(Folder, ++_sequence, Noon.AddHours(24.1))).Keyspaces[0].Buckets[0];

        Assert.Equal(1, Assert.Single(bucket.AllChunks).Records);
    }

    [Fact]
    public async Task DamagedLayer_LosesItsRange_AndShowsNoOlderRecord()
    {
        await BackUpAsync(store => store.Put(0, "a", "old").Put(0, "m", "old").Put(0, "z", "old"));
        var id = (await BackUpAsync(store => store.Put(0, "m", "new"))).Summary.Id;
        _target.Objects[$"{Id}/chunks/{id}/1"][^1] ^= 1;
        var reader = await BackupReader.OpenAsync(Folder, id, default);
        var bucket = reader.Manifest.Keyspaces[0].Buckets[0];

        Assert.Equal(["a", "m"], BucketSlices.Of(bucket).Starts.Select(static key => key.GetText()));
        Assert.Equal("a", Assert.Single(await reader.ReadSliceAsync(bucket, 0, default)).Record.Key.GetText());
        Assert.Equal(ErrorCode.BackupDamaged, (await Assert.ThrowsAsync<StoreException>(() => reader.ReadSliceAsync(bucket, 1, default))).Code);
        Assert.Equal(ErrorCode.BackupDamaged, (await Assert.ThrowsAsync<StoreException>(() => VerifyAsync(Folder, id))).Code);
    }

    [Fact]
    public async Task Layer_IsGivenUp_WhenItsSearchForABlobFindsADamagedChunk()
    {
        var parent = await BackUpAsync(store => store.Put(0, "blob-1", "1"));
        _target.Objects.Single(static each => each.Key.Contains("/chunks/", StringComparison.Ordinal)).Value[^1] ^= 1;
        var writer = await BackupWriter.StartAsync(Folder, BackupId.Create(Id, Noon, 2), new RunOptions { CheckedBytes = null }, default);
        writer.Begin(Noon, epoch: 3, parent.Keyspaces);
        var (bucket, record) = (new BucketId(0), Record("blob-2", [2]));
        using var layer = writer.OpenLayer(bucket, new BucketPosition(1, 2), writer.FindBase(bucket, origin: 1)!, changedKeys: 1);
        var records = await layer.BeginPutAsync(record.Key, isNew: true, default);

        var failure = await Assert.ThrowsAsync<StoreException>(() => records.AddAsync(record, _ => new(record.Value), default).AsTask());

        Assert.Equal(ErrorCode.BackupDamaged, failure.Code);
        Assert.Equal([parent.Summary.Id], await Folder.ListIdsAsync(Area.Damaged, default));
    }

    [Fact]
    public async Task AlteredBlobInASample_MarksTheNewestBackup_AndMakesTheNextAFullOne()
    {
        var examined = await BackUpAsync(store => Enumerable.Range(0, 40).ToList().ForEach(i => store.Put(0, $"blob-{i}", "1")));
        _target.Objects.Where(static each => each.Key.Contains("/blobs/", StringComparison.Ordinal)).ToList().ForEach(static each => each.Value[^1] ^= 1);
        var finding = await ParentCheck.RunAsync(Folder, examined, ObjectCodec.ForWriting(keys: null), examined.Summary.StoredBytes / 2, default);

        var (parent, _) = await ParentBackup.ChooseAsync(
            Folder, examined.Summary.Id, ObjectCodec.ForWriting(keys: null), new RunOptions { CheckedBytes = null, Finding = finding }, default);

        Assert.Null(parent);
        Assert.Equal([examined.Summary.Id], await Folder.ListIdsAsync(Area.Damaged, default));
    }

    [Theory, InlineData(null), InlineData(1), InlineData(3)]
    public async Task Pruning_KeepsAnIntactBackupOfADay_WhoseLastOnesShareALostLayer(int? verified)
    {
        List<BackupId> ids = [(await BackUpAsync(store => store.Put(0, "a", "1"))).Summary.Id];
        var expected = _store.Describe();
        _store.Put(0, "b", "2");
        while (ids.Count < 4)
        {
            ids.Add((await BackUpAsync()).Summary.Id);
        }

        // Either a verification finds the loss, or else the next run does.
        await Folder.DeleteAsync($"{Area.Chunks}/{ids[1]}/1", default);
        if (verified is { } index)
        {
            await Assert.ThrowsAsync<StoreException>(() => BackupCatalog.VerifyAsync(Folder, ids[index], TimeProvider.System, (_, _) => { }, default));
        }

        for (var day = 1; day < 4; day++)
        {
            await _store.BackUpAsync(Folder, ++_sequence, Noon.AddDays(day));
            await PrunerOf(Folder).PruneAsync(Retention.Parse("7d"), Noon.AddDays(day), isDryRun: false, default);
        }

        Assert.Equal(expected, await ReadAsync(Folder, ids[0]));
    }

    [Fact]
    public async Task Pruning_ReadsOnlyTheFirstOfConsecutiveBackups_AndFreesTheLayersThatNoneNeeds()
    {
        for (var i = 0; i < 40; i++)
        {
            await _store.Put(0, "a", $"{i}").BackUpAsync(Folder, ++_sequence, Noon.AddMinutes(2 * i));
        }

        List<string> reads = [];
        _target.Before = (action, name) =>
        {
            reads.AddRange(action == "read" ? [name] : []);
            return Task.CompletedTask;
        };
        var pruned = await PrunerOf(Folder).PruneAsync(Retention.Parse("1h"), Noon.AddDays(1), isDryRun: false, default);

        Assert.Equal((10, 9L), (pruned.Backups.Count, pruned.Objects));

        // Each summary, the newest one again after the deletions, and the first manifest that is kept.
        Assert.Equal(40 + 1 + 2, reads.Count);
    }

    /// <summary>A release without layers takes their manifests for those of a later format, and treats them as this one treats version 5.</summary>
    [Fact]
    public async Task Pruning_KeepsAllObjectsOfAManifest_WhoseFormatItDoesNotKnow()
    {
        await BackUpAsync(store => store.Put(0, "a", "1").Put(0, "blob", "1"));
        await BackUpAsync(store => store.Put(0, "b", "2").Put(0, "c", "2"));
        var id = (await BackUpAsync(store => store.Put(0, "d", "3"))).Summary.Id;
        var (name, manifest) = ($"{Id}/manifests/{id}", _target.Objects[$"{Id}/manifests/{id}"]);
        var unknown = _target.Objects[name] = [.. manifest];
        Assert.Equal(3, unknown[4]);
        unknown[4] = 5;
        BinaryPrimitives.WriteUInt32LittleEndian(unknown.AsSpan(16), Castagnoli.Append(0, unknown.AsSpan(0, 16)));

        await PrunerOf(Folder).PruneAsync(Retention.Parse("0h"), Noon, isDryRun: false, default);

        _target.Objects[name] = manifest;
        Assert.Equal(_store.Describe(), await ReadAsync(Folder, id));
    }

    private Task<BackupManifest> BackUpAsync(Action<ModelStore>? change = null)
    {
        change?.Invoke(_store);
        return _store.BackUpAsync(Folder, ++_sequence);
    }
}
