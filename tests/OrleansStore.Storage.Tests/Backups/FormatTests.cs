using System.Text;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Writing;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Backups.ModelStore;

namespace OrleansStore.Storage.Tests.Backups;

[Trait("Category", "Property"), Trait("Category", "Quick")]
public sealed class FormatTests
{
    private readonly MemoryBackupTarget _target = new();

    [Theory, InlineData("plain"), InlineData("encrypted")]
    public async Task GoldenBackup_IsRead_AndItsChunksAreStillWrittenAlike(string kind)
    {
        using var golden = new StreamReader(typeof(FormatTests).Assembly.GetManifestResourceStream($"backup-1-{kind}.txt")!);
        foreach (var line in (await golden.ReadToEndAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            _target.Objects[line.Split(' ')[0]] = Convert.FromBase64String(line.Split(' ')[1]);
        }

        var (folder, store) = (Folder(kind == "encrypted"), Small());
        var id = BackupId.Parse("20261227T120000Z-3f9a1c2e-17");
        Assert.Equal(store.Describe(), await ReadAsync(folder, id));
        var keyspace = Assert.Single((await BackupReader.OpenAsync(CallsTo(_target), id, folder.Keys, CancellationToken.None)).Manifest.Keyspaces);
        Assert.Equal("dc1 synchronous=dc1 acknowledge=all-sync history=1h", $"{keyspace.Primary} {keyspace.Policy}");

        // Another position makes the writer encode the records again. It writes nothing only if they have the same hash.
        var again = await store.Put(0, "a", "secret value").Put(1, "blob-1", "1").BackUpAsync(folder, 18);
        Assert.Equal(0, again.Summary.WrittenBytes);
    }

    [Theory, InlineData(1, false), InlineData(2, true), InlineData(3, false)]
    public async Task IncrementalBackups_EqualTheStore_AfterRandomChanges(int seed, bool isEncrypted)
    {
        var (random, store, folder) = (new Random(seed), new ModelStore(3), Folder(isEncrypted));
        List<(BackupId Id, List<string> Expected)> backups = [];
        for (var round = 1UL; round <= 4; round++)
        {
            for (var changes = round == 1 ? 600 : random.Next(30); changes > 0; changes--)
            {
                var record = RandomRecord(random);
                if (random.Next(3) == 0)
                {
                    store.Delete(random.Next(2), record.Key);
                }
                else
                {
                    store.Put(random.Next(2), record);
                }
            }

            backups.Add(((await store.BackUpAsync(folder, round)).Summary.Id, store.Describe()));
        }

        foreach (var (id, expected) in backups)
        {
            Assert.Equal(expected, await ReadAsync(folder, id));
        }
    }

    [Fact]
    public async Task InsertionAndDeletion_RewriteOnlyNearbyChunks_AndAPrefixReadsOnlyItsOwn()
    {
        var (store, folder, random) = (new ModelStore(), Folder(), new Random(1));
        for (var i = 0; i < 20_000; i++)
        {
            store.Put(0, Record($"key-{i:d5}", random.GetItems<byte>([1, 2, 3, 4], 256)));
        }

        var first = await store.BackUpAsync(folder, 1);
        store.Put(0, "key-00007x", new string('x', 5000)).Delete(0, StoreKey.FromText("key-10000"));
        var second = await store.BackUpAsync(folder, 2);

        var bucket = second.Keyspaces[0].Buckets[0];
        Assert.InRange(bucket.Chunks.Count, 12, 40);
        Assert.InRange(bucket.Chunks.Count(chunk => chunk.Object.Run != first.Summary.Id), 2, 4);
        var reader = await BackupReader.OpenAsync(folder, second.Summary.Id, CancellationToken.None);
        var reads = 0;
        _target.Before = (_, _) => Task.FromResult(reads++);
        Assert.Equal(1000, await reader.ReadPrefixAsync(bucket, NamespaceId.Default, "key-12"u8.ToArray(), CancellationToken.None).CountAsync());
        Assert.InRange(reads, 1, 5);
        var paged = 0;
        for (int? cursor = 0; cursor is { } position;)
        {
            (var records, cursor) = await RecordPage.ReadAsync(reader, "default", "key-1"u8.ToArray(), position, CancellationToken.None);
            paged += records.Count;
        }

        Assert.Equal(9999, paged);
    }

    [Fact]
    public async Task Blob_IsReadOnce_UnlessItsRecordChanges()
    {
        var store = Small().Put(1, "blob-2", "1");
        await store.BackUpAsync(Folder(), 1);

        var second = await store.Put(1, "blob-0", "1").Put(1, "blob-2", "2").BackUpAsync(Folder(), 2);

        Assert.Equal(2 + 2, store.BlobsRead);
        Assert.Equal(store.Describe(), await ReadAsync(Folder(), second.Summary.Id));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Verification_Fails_ForEveryAlteredTruncatedExtendedOrMissingObject(bool isEncrypted)
    {
        var folder = Folder(isEncrypted);
        var id = (await Small().BackUpAsync(folder, 1)).Summary.Id;
        Assert.Equal(4, _target.Names().Length);
        foreach (var name in _target.Names())
        {
            var intact = _target.Objects[name];
            var flipped = Enumerable.Range(0, intact.Length).Select(at => intact.Select((value, i) => i == at ? (byte)(value ^ (1 << (at % 8))) : value));
            foreach (var damaged in flipped.Concat([[], intact[..^1], intact[..(intact.Length / 2)], [.. intact, 0]]))
            {
                _target.Objects[name] = [.. damaged];
                Assert.Equal(ErrorCode.BackupDamaged, (await Assert.ThrowsAsync<StoreException>(() => VerifyAsync(folder, id))).Code);
            }

            _target.Objects.Remove(name);
            await Assert.ThrowsAsync<StoreException>(() => VerifyAsync(folder, id));
            _target.Objects[name] = intact;
        }

        await VerifyAsync(folder, id);
    }

    [Fact]
    public void Decoder_RefusesOrAcceptsMutatedChunks_WithoutAnyOtherException()
    {
        var random = new Random(7);
        using var builder = new ChunkBuilder(0);
        var blob = new ObjectReference(BackupId.Create(Id, Noon, 1), 1, new string('a', 64), 5, 5, 5);
        builder.Add(Record("a", [1, 2]) with { ContentType = "text/plain", ExpiresAt = WallTime.Max }, null);
        builder.Add(Record("b", []), new BlobReference(blob));
        var chunk = new ChunkReference(blob, 2, 0, "a"u8.ToArray(), builder.Blobs);
        var refused = 0;
        for (var i = 0; i < 3000; i++)
        {
            var bytes = builder.Bytes[..(i % 2 == 0 ? builder.Bytes.Length : random.Next(1, builder.Bytes.Length))].ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var failure = Xunit.Record.Exception(() => ChunkDecoder.Decode(bytes, chunk));
            Assert.True(failure is null or InvalidDataException, failure?.ToString());
            refused += failure is null ? 0 : 1;
        }

        Assert.InRange(refused, 1500, 2999);
    }

    [Fact]
    public async Task Encryption_HidesRecords_AndAChangedKeyMakesAFullBackup()
    {
        var store = Small();
        var first = (await store.BackUpAsync(Folder(isEncrypted: true), 1)).Summary.Id;
        Assert.DoesNotContain(_target.Objects.Values, bytes => bytes.AsSpan().IndexOf("secret"u8) >= 0 || bytes.AsSpan().IndexOf("blob-1"u8) >= 0);
        var second = await store.BackUpAsync(new StoreFolder(CallsTo(_target), Id, Keys('b', 'a')), 2);

        Assert.Equal((second.Summary.StoredBytes, second.Summary.Id), (second.Summary.WrittenBytes, second.Summary.Base));
        await VerifyAsync(new StoreFolder(CallsTo(_target), Id, Keys('b', 'a')), first);
        foreach (var keys in new[] { null, Keys('b') })
        {
            var failure = await Assert.ThrowsAsync<StoreException>(() => VerifyAsync(new StoreFolder(CallsTo(_target), Id, keys), first));
            Assert.Equal(ErrorCode.BadRequest, failure.Code);
            Assert.Contains(Keys('a').CurrentId, failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task ManifestThatOutgrowsTheMemory_IsRefusedEarly_AndIsNoDamage()
    {
        const int chunks = 20;
        var store = new ModelStore(buckets: 1);
        foreach (var i in Enumerable.Range(0, chunks))
        {
            store.Put(0, Record($"key-{i}", Enumerable.Repeat((byte)i, ChunkBuilder.FullBytes).ToArray()));
        }

        StoreFolder With(long memoryBytes) => new(CallsTo(_target), Id, keys: null) { MemoryBytes = memoryBytes };

        var refusal = await Assert.ThrowsAsync<StoreException>(() => store.BackUpAsync(With(30_000), 1));
        Assert.Equal(ErrorCode.ValueTooLarge, refusal.Code);
        Assert.InRange(_target.Objects.Count, 1, chunks / 2);

        // Reading takes less memory than writing, so a process restores a backup that it could not write.
        var id = (await store.BackUpAsync(Folder(), 2)).Summary.Id;
        Assert.Equal(store.Describe(), await ReadAsync(With(30_000), id));
        Assert.Equal(ErrorCode.BadRequest, (await Assert.ThrowsAsync<StoreException>(() => ReadAsync(With(10_000), id))).Code);
        Assert.Equal(chunks, (await With(10_000).ReadSummaryAsync(id, default)).Records);

        // Buckets that are taken over count too.
        Assert.Equal(ErrorCode.ValueTooLarge, (await Assert.ThrowsAsync<StoreException>(() => store.BackUpAsync(With(30_000), 3))).Code);
    }

    [Theory, InlineData("altered"), InlineData("missing")]
    public async Task DamagedChunk_IsNeverReused(string damage)
    {
        var (store, folder) = (Small(), Folder());
        var first = (await store.BackUpAsync(folder, 1)).Summary.Id;
        await store.BackUpAsync(folder, 2);
        var name = _target.Names().First(name => name.Contains("/chunks/", StringComparison.Ordinal));
        _target.Objects[name][^1]++;
        if (damage == "missing")
        {
            _target.Objects.Remove(name);
        }
        else
        {
            await Assert.ThrowsAsync<StoreException>(() => BackupCatalog.VerifyAsync(folder, first, TimeProvider.System, (_, _) => { }, default));
            Assert.Contains("altered", (await BackupCatalog.ListAsync(CallsTo(_target), 10, default)).Backups[1].Damage, StringComparison.Ordinal);
        }

        var third = await store.BackUpAsync(folder, 3);

        Assert.Matches(damage == "missing" ? "1 of its objects" : "^This is a full backup", Assert.Single(third.Notes));
        await VerifyAsync(folder, third.Summary.Id);
        Assert.Equal(0, (await store.BackUpAsync(folder, 4)).Summary.WrittenBytes);
    }

    [Fact]
    public async Task TargetThatAltersWrites_GetsNoManifest()
    {
        _target.Before = (action, name) => Task.FromResult(
            action == "read" && name.Contains("/blobs/", StringComparison.Ordinal) ? _target.Objects[name][0]++ : 0);

        var failure = await Assert.ThrowsAsync<StoreException>(() => Small().BackUpAsync(Folder(), 1));

        Assert.Equal(ErrorCode.BackupDamaged, failure.Code);
        Assert.Empty(await Folder().ListIdsAsync(Area.Manifests, default));
    }

    [Fact]
    public async Task Writer_RefusesDisorderAndMissingBuckets_AndLeavesNothingWhenAbandoned()
    {
        var writer = await BackupWriter.StartAsync(Folder(), BackupId.Create(Id, Noon, 1), default);
        writer.Begin(Noon, 1, [new BackupKeyspace(0, "default", 2)]);
        using var bucket = writer.OpenBucket(new BucketId(0), new BucketPosition(1, 1, HadPrepared: true));
        await bucket.AddAsync(Record("b", []), default);

        await Assert.ThrowsAsync<ArgumentException>(async () => await bucket.AddAsync(Record("b", []), default));
        await bucket.CompleteAsync(default);
        await Assert.ThrowsAsync<InvalidOperationException>(() => writer.CommitAsync(default));
        writer.Begin(Noon, 1, [new BackupKeyspace(0, "default", 2)]);
        Assert.False(writer.TryReuse(new BucketId(0), 1, 1));
        await writer.AbandonAsync(default);
        Assert.Empty(_target.Names());
    }

    [Theory]
    [InlineData("20261227T120000Z-3f9a1c2e-0"), InlineData("20261227T120000Z-3F9A1C2E-1"), InlineData("20261227T120000Z-3f9a1c2e-01"), InlineData("")]
    [InlineData("20261327T120000Z-3f9a1c2e-1"), InlineData("20261227T120000Z-3f9a1c2e-1/x"), InlineData("20261227T120000Z-3f9a1c2e-1\0")]
    public void Id_HasOnlyOneSpelling(string text) => Assert.False(BackupId.TryParse(text, out _));

    private static ModelStore Small() => new ModelStore().Put(0, "a", "secret value").Put(1, "blob-1", "1")
        .Put(0, Record("b", []) with { ContentType = "text/plain", ExpiresAt = new WallTime(1_800_000_000_000), Flags = 42 });

    private static StoreRecord RandomRecord(Random random)
    {
        var value = new byte[random.Next(200) switch { 0 => StoreLimits.MaxValueBytes, < 20 => 0, _ => random.Next(4000) }];
        random.NextBytes(value);
        var key = $"{(random.Next(10) == 0 ? "blob" : "\0")}{random.Next(150)}".PadRight(random.Next(50) == 0 ? StoreLimits.MaxKeyBytes : 0, '\x7f');
        return Record("-", value) with
        {
            Key = new StoreKey(new NamespaceId(random.GetItems([0U, 1U, uint.MaxValue], 1)[0]), Encoding.ASCII.GetBytes(key)),
            ContentType = random.GetItems(["", "text/plain", new string('t', StoreLimits.MaxContentTypeBytes)], 1)[0],
            CreateRevision = new((ulong)random.NextInt64() >> random.Next(64)),
            ModifyRevision = new(ulong.MaxValue >> random.Next(64)),
            Version = (ulong)random.Next(),
            ExpiresAt = random.GetItems<WallTime?>([null, WallTime.Zero, WallTime.Max], 1)[0],
            Flags = uint.MaxValue >> random.Next(32),
        };
    }

    private StoreFolder Folder(bool isEncrypted = false) => new(CallsTo(_target), Id, isEncrypted ? Keys('a') : null);
}
