using OrleansStore.Client;
using OrleansStore.Testing;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Integration")]
public sealed class TestStoreTests : StoreTest
{
    [Fact]
    public async Task Stores_AreIndependent_AndWriteNothingToDisk()
    {
        await using var other = await TestStore.StartAsync();

        await PutAsync("a", "1");

        Assert.Null(await other.Client.GetAsync(StoreKey.FromText("a"), new ReadOptions { Timeout = CallOptions.MaxTimeout }));
        Assert.False(Directory.Exists("/memory"));
    }

    [Fact]
    public async Task Store_HasTransactionsAcrossBuckets_AndFiles()
    {
        var bytes = new byte[5_000_000];
        new Random(1).NextBytes(bytes);
        var puts = Enumerable.Range(0, 20).Select(number => Operation.Put($"k{number}", "v"));

        await Client.CommitAsync(new Transaction([], [.. puts])).ThrowIfNotApplied();
        await Client.Files.WriteAsync("video", bytes);

        Assert.Equal(20, (await ScanAsync("k")).Count);
        Assert.Equal(bytes, await Client.Files.ReadAllBytesAsync("video"));
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Store_KeepsItsRecords_WhileItCompactsItsLog()
    {
        var value = new byte[1_000_000];
        for (var round = 0; round < 160; round++)
        {
            value[0] = (byte)round;
            await Client.PutAsync(StoreKey.FromText($"k{round % 2}"), value).ThrowIfNotApplied();
        }

        Assert.Equal([158, 159], (await ScanAsync("k")).Select(item => (int)item.Value.Span[0]));
    }

    [Fact]
    public async Task AdvanceClock_ExpiresRecords_ThatAreDue()
    {
        await Client.PutAsync("soon", "1", options: new WriteOptions { TimeToLive = TimeSpan.FromDays(1) }).ThrowIfNotApplied();
        await Client.PutAsync("later", "1", options: new WriteOptions { TimeToLive = TimeSpan.FromDays(400) }).ThrowIfNotApplied();

        await Store.AdvanceClockAsync(TimeSpan.FromDays(365));

        Assert.Null(await Client.GetTextAsync("soon"));
        await PutAsync("new", "1");
        Assert.Equal(["later", "new"], (await ScanAsync("")).Select(item => item.Key.GetText()));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Store.AdvanceClockAsync(TimeSpan.FromTicks(-1)));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Store.AdvanceClockAsync(TimeSpan.MaxValue));
    }

    // A transaction over several buckets returns before they apply it, and a time to live starts only then.
    [Fact]
    public async Task AdvanceClock_ExpiresRecords_OfATransactionThatHasJustReturned()
    {
        var hour = Expiry.After(TimeSpan.FromHours(1));
        var transactions = Enumerable.Range(0, 100).Select(number => Operation.Put($"k{number}", "v"u8.ToArray(), expiry: hour)).Chunk(10);
        for (var round = 0; round < 10; round++)
        {
            await Task.WhenAll(transactions.Select(async puts => await Client.CommitAsync(new Transaction([], [.. puts])).ThrowIfNotApplied()));

            await Store.AdvanceClockAsync(TimeSpan.FromHours(2));

            Assert.Empty(await ScanAsync("k"));
        }
    }

    [Fact]
    public async Task Disconnect_BreaksOpenConnections_AndKeepsTheData()
    {
        await PutAsync("a", "1");

        Store.Disconnect();

        var briefly = new ReadOptions { Timeout = TimeSpan.FromSeconds(0.2) };
        Assert.True((await Assert.ThrowsAsync<StoreException>(() => Client.GetAsync(StoreKey.FromText("a"), briefly).AsTask())).IsTransient);
        Store.Reconnect();
        Assert.Equal("1", await Client.GetTextAsync("a"));
    }
}
