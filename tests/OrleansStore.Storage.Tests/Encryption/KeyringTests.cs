using Microsoft.Extensions.Time.Testing;
using OrleansStore.Consensus;
using OrleansStore.Storage.Checksums;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Encryption;

[Trait("Category", "Unit")]
public sealed class KeyringTests
{
    private static readonly MasterKeys Keys = TestKeys.Of(1);

    [Fact]
    public void Format_KeepsEveryKey_UpToTheLimit()
    {
        var random = new Prng(1);
        var set = KeySet.Create(Keys.Current, DateTimeOffset.UnixEpoch);
        while (set.Keys.Length < KeySet.MaxKeys)
        {
            set = set.WithNewKey(DateTimeOffset.UnixEpoch.AddTicks(random.Next(int.MaxValue))) with { AllowsPlaintext = random.Chance(50) };

            var read = KeyringFormat.Decode("here", KeyringFormat.Encode(set), TestKeys.Of(2, 1));

            Assert.Equal((set.AllowsPlaintext, set.Master.Fingerprint), (read.AllowsPlaintext, read.Master.Fingerprint));
            Assert.Equal(set.Keys.Select(Describe), read.Keys.Select(Describe));
        }

        Assert.Equal(ErrorCode.Throttled, Assert.Throws<StoreException>(() => set.WithNewKey(default)).Code);

        static (uint, DateTimeOffset, long) Describe(DataKey key) => (key.Id, key.CreatedAt, key.Secret.Fingerprint);
    }

    [Fact]
    public void Format_ReportsDamageAndNeverAWrongKey_WhenAnyBitFlipsOrTheEndIsMissing()
    {
        var bytes = KeyringFormat.Encode(KeySet.Create(Keys.Current, default));
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            byte[] damaged = [.. bytes];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Throws<CorruptionException>(() => KeyringFormat.Decode("here", damaged, Keys));
            Assert.Throws<CorruptionException>(() => KeyringFormat.Decode("here", bytes.AsSpan(0, bit / 8), Keys));
        }
    }

    [Theory]
    [InlineData(8, typeof(StoreException))]
    [InlineData(12, typeof(MasterKeyException))]
    [InlineData(52, typeof(CorruptionException))]
    public void Format_NamesTheCause_WhenAFieldDiffersUnderAValidChecksum(int offset, Type expected)
    {
        var bytes = KeyringFormat.Encode(KeySet.Create(Keys.Current, default));
        bytes[offset] ^= 2;
        BitConverter.TryWriteBytes(bytes.AsSpan(^4), Crc32C.Compute(bytes.AsSpan(..^4)));

        Assert.Throws(expected, () => KeyringFormat.Decode("here", bytes, Keys));
    }

    // CockroachDB issue 79066: a restart turned the periodic rotation off.
    [Fact]
    public async Task Key_IsAddedByTheAgeOfTheStoredKey_AcrossRestarts()
    {
        var (disk, time, month) = (new MemoryDisk(seed: 1), new FakeTimeProvider(), TimeSpan.FromDays(30));
        await OpenAsync(disk, time);
        time.Advance(month - TimeSpan.FromTicks(1));
        var keyring = await OpenAsync(disk, time);
        Assert.False(await keyring.TryAddKeyAsync(month, CancellationToken.None));

        time.Advance(TimeSpan.FromTicks(1));

        Assert.True(await keyring.TryAddKeyAsync(month, CancellationToken.None));
        Assert.False(await keyring.TryAddKeyAsync(month, CancellationToken.None));
        Assert.True(await (await OpenAsync(disk, new FakeTimeProvider())).TryAddKeyAsync(TimeSpan.Zero, CancellationToken.None));
    }

    [Fact]
    public async Task Key_IsNotUsed_WhenItsNameCouldNotBeMadeDurable()
    {
        var disk = new MemoryDisk(seed: 1);
        var keyring = await OpenAsync(disk, TimeProvider.System);
        disk.Fails = operation => operation.Kind == DiskOperationKind.SyncDirectory;
        await Assert.ThrowsAsync<StoreException>(async () => await keyring.TryAddKeyAsync(TimeSpan.Zero, CancellationToken.None));
        disk.Fails = null;
        Assert.Equal(1U, (await keyring.ReloadAsync(CancellationToken.None)).Current.Id);

        // The next process finds the new key, so it must make it durable.
        disk.KillProcess();
        var found = (await OpenAsync(disk, TimeProvider.System)).State.Current.Id;
        disk.Crash(CrashLoss.All);

        Assert.Equal((2U, 2U), (found, (await OpenAsync(disk, TimeProvider.System)).State.Current.Id));
    }

    [Fact]
    public async Task Entry_IsRefused_WhenItIsFoundInAnotherPlace()
    {
        var keyring = await OpenAsync(new MemoryDisk(seed: 1), TimeProvider.System);
        var (bucket, entry) = (new BucketId(1), new Entry(new Term(2), new LogIndex(3), EntryType.Normal, "a value"u8.ToArray()));
        using var writer = new EnvelopeWriter();
        using var decryptor = new Decryptor(keyring);
        writer.Begin(keyring.State.Current, messages: 1);
        var stored = EncryptedEntry.Encrypt(writer, bucket, entry);
        (BucketId, Entry)[] moved =
        [
            (new BucketId(2), stored), (bucket with { Keyspace = new KeyspaceId(1) }, stored), (bucket, stored with { Term = new Term(3) }),
            (bucket, stored with { Index = new LogIndex(2) }), (bucket, stored with { Type = EncryptedEntry.Mark(EntryType.ConfigChange) }),
            (bucket, stored with { Data = (byte[])[9, .. stored.Data.Span[1..]] }), (bucket, stored with { Data = stored.Data[..3] }),
        ];

        foreach (var (otherBucket, other) in moved)
        {
            await Assert.ThrowsAsync<CorruptionException>(
                async () => await decryptor.DecryptAsync(otherBucket, other with { Data = other.Data.ToArray() }, "here", 0));
        }

        Assert.Equal(entry.Data.ToArray(), (await decryptor.DecryptAsync(bucket, stored, "here", 0)).Data.ToArray());
    }

    internal static async Task<Keyring> OpenAsync(MemoryDisk disk, TimeProvider time)
    {
        if (disk.Files().Count == 0)
        {
            // This creates the folder durably.
            disk.Put("data/other", []);
        }

        var file = new KeyringFile(disk, "data", exists: (await disk.ListAsync("data")).Contains(KeyringFile.Name));
        var keyring = await Keyring.UnlockAsync(file, Keys, isEncrypted: false, time);
        await keyring!.StartAsync(CancellationToken.None);
        return keyring;
    }
}
