using System.Text;
using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Testing.Contract;
using OrleansStore.Storage.Tests.Contract;
using OrleansStore.Storage.Tests.Durability;

namespace OrleansStore.Storage.Tests.Encryption;

/// <summary>The whole storage contract with a master key, and the promises of encryption, for files and PostgreSQL.</summary>
public abstract class EncryptionContract : StorageContract
{
    private static readonly BucketId Sleeping = new(1);
    private static readonly BucketId LogOnly = new(2);
    private static readonly BucketId Receiving = new(3);
    private static readonly byte[] Secret = "a-secret-value"u8.ToArray();
    private static readonly byte[] Content = [.. Enumerable.Repeat(Secret, 15_000).SelectMany(bytes => bytes)];

    private static (SnapshotDescriptor Descriptor, byte[] Bytes) Sent => StoredSnapshots.Encode(Receiving, new Revision(5), At(5), Content);

    [ContractFact, Trait("Category", "Integration")]
    public async Task NewData_HasNoPlaintext()
    {
        await FillAsync(TestKeys.Of(1));

        Assert.False(await HasSecretAsync());
        await using var process = await StartAsync();
        Assert.Equal(0, (await process.Encryption.ScanAsync(CancellationToken.None)).PendingBytes);
        await CheckAsync(process);
    }

    [ContractFact, Trait("Category", "Integration")]
    public async Task ExistingData_LosesAllPlaintextAndOldKeys_WithoutABucketBeingOpened()
    {
        await FillAsync(keys: null);
        Assert.True(await HasSecretAsync());
        await using (var process = await StartAsync())
        {
            var before = await process.Encryption.DropUnusedKeysAsync(CancellationToken.None);
            Assert.True(before.AllowsPlaintext);
            Assert.InRange(before.PlaintextBytes, Content.Length + 130_000, 2 * Content.Length);

            var encrypted = await process.Encryption.RunAsync();
            Assert.Equal((true, 0L), (encrypted.IsComplete, encrypted.PendingBytes));
            Assert.False(await HasSecretAsync());

            await process.Encryption.AddKeyAsync();
            Assert.Equal(encrypted.Keys[0].Bytes, (await process.Encryption.DropUnusedKeysAsync(CancellationToken.None)).PendingBytes);
        }

        await using (var process = await StartAsync())
        {
            var rotated = await process.Encryption.RunAsync();
            Assert.Equal(2U, Assert.Single(rotated.Keys).Id);
            Assert.True(rotated.Keys[0].Bytes > Content.Length);
        }

        await using var last = await StartAsync();
        await CheckAsync(last);
    }

    [ContractFact, Trait("Category", "Integration")]
    public async Task Transfer_Finishes_WhenEncryptionWasTurnedOnInItsMiddle()
    {
        await FillAsync(keys: null);
        await using var process = await StartAsync();

        await CheckAsync(process);

        Assert.True((await process.Encryption.RunAsync()).IsComplete);
        Assert.False(await HasSecretAsync());
    }

    [ContractFact, Trait("Category", "Integration")]
    public async Task Rotation_Finishes_WhileAStalledTransferStaysOpen()
    {
        await FillAsync(TestKeys.Of(1));
        await using (var process = await StartAsync())
        {
            await process.OpenAsync(Receiving);
            var sent = Sent;
            await using var stalled = await process.Storage.Snapshots.ReceiveAsync(sent.Descriptor, CancellationToken.None);
            Assert.NotEqual(0, stalled.NextOffset);

            await process.Encryption.AddKeyAsync();
            Assert.True((await process.Encryption.RunAsync()).IsComplete);

            // If the transfer goes on, it either succeeds or can be repeated. It never stores a snapshot with the dropped key.
            foreach (var chunk in sent.Bytes[(int)stalled.NextOffset..].Chunk(50_000))
            {
                Assert.True(await stalled.TryWriteAsync(stalled.NextOffset, chunk, CancellationToken.None));
            }

            Assert.True(await Record.ExceptionAsync(async () => await stalled.CommitAsync()) is null or StoreException { IsTransient: true });
        }

        await using var next = await StartAsync();
        await CheckAsync(next);
    }

    [ContractFact, Trait("Category", "Integration")]
    public async Task Snapshots_StayUsable_WhenTheirKeyIsDroppedWhileTheyAreReadAndWritten()
    {
        await FillAsync(TestKeys.Of(1));
        await using (var process = await StartAsync())
        {
            var snapshots = process.Storage.Snapshots;
            await process.OpenAsync(LogOnly);
            await using var reader = await snapshots.OpenAsync(snapshots.Newest(Sleeping)!, CancellationToken.None);
            await using var writer = await snapshots.CreateAsync(LogOnly, new Revision(1), At(1, term: 1), CancellationToken.None);
            await writer.WriteAsync(Content.AsMemory(0, 100_000), CancellationToken.None);

            await process.Encryption.AddKeyAsync();
            await process.Encryption.RunAsync();
            await writer.WriteAsync(Content.AsMemory(100_000), CancellationToken.None);
            await writer.CommitAsync();

            Assert.True((await process.Encryption.RunAsync()).IsComplete);
            var block = new byte[StorageOptions.SnapshotBlockBytes];
            Assert.Equal(block.Length, await reader.ReadAsync(block, CancellationToken.None));
            Assert.Equal(Content[..block.Length], block);
        }

        await using var next = await StartAsync();
        Assert.Equal(Content, await next.ReadSnapshotAsync(next.Storage.Snapshots.Newest(LogOnly)!));
    }

    [ContractFact, Trait("Category", "Integration")]
    public async Task Start_ChangesNothingAndReportsNoDamage_WhenTheMasterKeyIsMissingOrWrong()
    {
        await FillAsync(TestKeys.Of(1));
        var before = await ReadStoredAsync();

        var missing = await Assert.ThrowsAsync<MasterKeyException>(() => StartAsync(keys: null));
        var wrong = await Assert.ThrowsAsync<MasterKeyException>(() => StartAsync(TestKeys.Of(2, 3)));

        Assert.Contains("no master key was given", missing.Message, StringComparison.Ordinal);
        Assert.All(TestKeys.Of(1, 2, 3).Ids, id => Assert.Contains(id, wrong.Message, StringComparison.Ordinal));
        Assert.Equal(before, await ReadStoredAsync());

        // Release 0.2 refuses every version other than 1.
        Assert.Single(before, bytes => Encoding.ASCII.GetString(bytes).Contains("\"formatVersion\": 2,", StringComparison.Ordinal));
    }

    [ContractFact, Trait("Category", "Integration")]
    public async Task MasterKey_IsReplaced_AtStartAndWhileRunning()
    {
        await FillAsync(TestKeys.Of(1));
        await (await StartAsync(TestKeys.Of(2, 1))).DisposeAsync();
        await Assert.ThrowsAsync<MasterKeyException>(() => StartAsync(TestKeys.Of(1)));
        await using (var process = await StartAsync(TestKeys.Of(2)))
        {
            await Assert.ThrowsAsync<MasterKeyException>(async () => await process.Encryption.ChangeMasterKeysAsync(TestKeys.Of(3), CancellationToken.None));
            Assert.Equal(TestKeys.Of(2).CurrentId, (await process.Encryption.ScanAsync(CancellationToken.None)).MasterKeyId);
            await process.Encryption.ChangeMasterKeysAsync(TestKeys.Of(3, 2), CancellationToken.None);
        }

        await using var last = await StartAsync(TestKeys.Of(3));
        await CheckAsync(last);
    }

    [ContractFact, Trait("Category", "Integration")]
    public async Task Storage_AgreesWithTheModel_WhileKeysRotateWithoutPause()
    {
        var workload = new ContractWorkload(seed: 21);
        for (var round = 0; round < 3; round++)
        {
            await using var process = await StartAsync(round == 0 ? null : TestKeys.Of(1));
            var running = Task.Run(() => workload.RunAsync(process, steps: 40));
            while (round > 0 && !running.IsCompleted)
            {
                if ((await process.Encryption.RunAsync()).Keys.Count < 3)
                {
                    await process.Encryption.AddKeyAsync();
                }
            }

            await running;
        }

        await using var last = await StartAsync();
        await workload.RunAsync(last, steps: 0);
    }

    internal sealed override Task<StorageProcess> StartAsync() => StartAsync(TestKeys.Of(1));

    internal abstract Task<StorageProcess> StartAsync(MasterKeys? keys);

    /// <summary>Returns the bytes of all files or rows, in a stable order.</summary>
    internal abstract Task<List<byte[]>> ReadStoredAsync();

    private static LogAppend Secrets(ulong first, int count, ulong term = 1) => new()
    {
        HardState = new HardState(new Term(term), ReplicaId.None, LogIndex.None),
        Entries = Enumerable.Range(0, count).Select(i => new Entry(new Term(term), new LogIndex(first + (ulong)i), EntryType.Normal, Secret)).ToArray(),
    };

    private static async Task CheckAsync(StorageProcess process)
    {
        var sleeping = (await process.OpenAsync(Sleeping)).State;
        Entry[] entries = [.. sleeping.Entries, .. (await process.OpenAsync(LogOnly)).State.Entries];
        Assert.Equal([9UL, 10, 1, 2, 3], entries.Select(entry => entry.Index.Value));
        Assert.All(entries, entry => Assert.Equal((EntryType.Normal, true), (entry.Type, entry.Data.Span.SequenceEqual(Secret))));
        Assert.Equal(Content, await process.ReadSnapshotAsync(sleeping.Snapshot!));
        await process.OpenAsync(Receiving);
        Assert.Equal(Content, await process.ReadSnapshotAsync(await StoredSnapshots.SendAsync(process.Storage.Snapshots, Sent, 50_000)));
    }

    /// <summary>Leaves a snapshot with compacted entries, a log with overwritten entries and no snapshot, and a half-received snapshot.</summary>
    private async Task FillAsync(MasterKeys? keys)
    {
        await using var process = await StartAsync(keys);
        var sleeping = (await process.OpenAsync(Sleeping)).Log;
        await process.AppendAsync(sleeping, Secrets(1, 10));
        await process.TakeSnapshotAsync(Sleeping, new Revision(8), At(8, term: 1), Content);
        await process.AppendAsync(sleeping, new LogAppend { CompactedTo = At(8, term: 1).LastEntry });

        var logOnly = (await process.OpenAsync(LogOnly)).Log;
        await process.AppendAsync(logOnly, Secrets(1, 6));
        await process.AppendAsync(logOnly, Secrets(3, 1, term: 2));

        var sent = Sent;
        await process.AppendAsync((await process.OpenAsync(Receiving)).Log, Secrets(1, 0));
        await using var receiver = await process.Storage.Snapshots.ReceiveAsync(sent.Descriptor, CancellationToken.None);
        for (var offset = 0; offset < 150_000; offset += 50_000)
        {
            Assert.True(await receiver.TryWriteAsync(offset, sent.Bytes.AsMemory(offset, 50_000), CancellationToken.None));
        }
    }

    private async Task<bool> HasSecretAsync() => (await ReadStoredAsync()).Any(bytes => bytes.AsSpan().IndexOf(Secret) >= 0);
}
