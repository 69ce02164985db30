using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Files;

/// <summary>Files over HTTP, against a real store. The tests use a namespace, so that every path passes through a view.</summary>
[Trait("Category", "Integration")]
public sealed class HttpFileTests(ReplicatedStoreFixture real) : FileBehaviour, IDisposable, IClassFixture<ReplicatedStoreFixture>
{
    private readonly HttpStore _store = real.Connect();

    protected override IStore Store => _store.Namespace("files");

    protected override IStore WholeStore => _store;

    [Fact]
    public async Task Transfers_Continue_WhenTheirEndpointIsLost()
    {
        var (path, bytes) = (TestKeys.Unique(), new byte[1_000_000]);
        new Random(1).NextBytes(bytes);
        await using var up = new DyingProxy(real.Addresses[0], afterBytes: 450_000);
        await using var down = new DyingProxy(real.Addresses[0], afterBytes: 450_000);
        using var writer = Connect(up);
        using var reader = Connect(down);

        await writer.Files.WriteAsync(path, bytes, new() { PartBytes = 100_000 });

        Assert.Equal(bytes, await reader.Files.ReadAllBytesAsync(path));
        Assert.True(up.IsDead && down.IsDead);
    }

    [Fact]
    public async Task Appends_TakeEffectOnce_WhenResponsesAreLost()
    {
        var path = TestKeys.Unique();
        await using var proxy = new FlakyProxy(real.Addresses[0], seed: 3);
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [proxy.Address], LearnsEndpoints = false, Timeout = TimeSpan.FromSeconds(60) });
        List<byte> sent = [];

        while (proxy.SwallowedAnswers < 3)
        {
            sent.Add((byte)sent.Count);
            await store.Files.AppendAsync(path, new[] { sent[^1] });
        }

        Assert.Equal(sent, await _store.Files.ReadAllBytesAsync(path));
    }

    [Fact]
    public async Task Transact_LearnsTheOutcomeOfACommit_WhenTheResponseIsLost()
    {
        var upload = await _store.Files.BeginUploadAsync(TestKeys.Unique());
        await upload.WriteAsync(new MemoryStream([1]));
        var (rounds, faulty) = (0, new FaultyStore(_store));
        faulty.OnCommit = async (transaction, options) =>
            throw new OutcomeUnknownException((await _store.CommitAsync(transaction, new WriteOptions { IdempotencyKey = upload.Id })).RequestId);

        await faulty.TransactAsync(tx =>
        {
            rounds++;
            tx.Commit(upload);
            return ValueTask.CompletedTask;
        });

        Assert.Equal(1, rounds);
        Assert.NotNull(await _store.Files.GetInfoAsync(upload.Path));
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Keyspace_HasItsOwnFiles()
    {
        var name = TestKeys.Unique();
        await _store.CreateKeyspaceAsync(name, new KeyspaceOptions { Buckets = 1 });

        await _store.InKeyspace(name).Files.WriteAsync(name, new byte[3000], new() { PartBytes = 1024 });

        Assert.Equal(3000, (await _store.InKeyspace(name).Files.ReadAllBytesAsync(name))?.Length);
        Assert.Null(await _store.Files.GetInfoAsync(name));
    }

    public void Dispose() => _store.Dispose();

    // Only the death of the proxy may move the client to the second endpoint.
    private HttpStore Connect(DyingProxy first) => new(new StoreClientOptions
    {
        Endpoints = [first.Address, real.Addresses[1]],
        LearnsEndpoints = false,
        Timeout = StoreFixture.RequestTimeout,
        AttemptTimeout = StoreFixture.RequestTimeout,
        ConnectTimeout = StoreFixture.RequestTimeout,
    });
}
