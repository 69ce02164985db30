namespace OrleansStore.Client.Tests;

/// <summary>Ranges over HTTP.</summary>
[Trait("Category", "Integration")]
public sealed class HttpRangeTests(StoreFixture real) : RangeBehaviour, IDisposable, IClassFixture<StoreFixture>
{
    private readonly HttpStore _store = real.Connect();

    // The view of a namespace also tests that all bounds get its prefix.
    protected override IStore Store => _store.Namespace("ranges");

    [Fact]
    public async Task WideFlags_AreWrittenAndScanned()
    {
        var key = StoreKey.FromText(TestKeys.Unique());

        await _store.CommitAsync(Transaction.Of(Operation.Put(key, "v").WithWideFlags(ulong.MaxValue - 1))).ThrowIfNotApplied();

        var item = await _store.ScanAsync(new ScanOptions { Prefix = key.Bytes }).SingleAsync();
        Assert.Equal((ulong.MaxValue - 1, uint.MaxValue - 1), (item.WideFlags, item.Flags));
    }

    [Fact]
    public async Task RangeWithoutBounds_StaysInsideItsNamespace()
    {
        var name = $"ranges-{Guid.NewGuid():N}";
        await _store.CreateKeyspaceAsync(name, new KeyspaceOptions { Buckets = 1 });
        var keyspace = _store.InKeyspace(name);
        foreach (var key in (string[])["a", "~own/", "~own/a", "~own0"])
        {
            await keyspace.PutAsync(key, "v").ThrowIfNotApplied();
        }

        Assert.Equal(1, (await keyspace.Namespace("own").CountAsync("")).Count);
        Assert.Equal(1, (await keyspace.Namespace("own").CommitAsync(Transaction.Of(Operation.DeleteRange(KeyRange.OfPrefix("")))).ThrowIfNotApplied()).Number);
        Assert.Equal(3, (await keyspace.CommitAsync(Transaction.Of(Operation.DeleteRange(KeyRange.OfPrefix("")))).ThrowIfNotApplied()).Number);
        await _store.DeleteKeyspaceAsync(name);
    }

    public void Dispose() => _store.Dispose();
}
