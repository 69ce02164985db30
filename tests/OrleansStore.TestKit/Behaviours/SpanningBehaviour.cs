using OrleansStore.Client;

namespace OrleansStore.TestKit.Behaviours;

/// <summary>
/// What holds for transactions over keyspaces, whichever way leads to the store. The store of the tests is a keyspace other than the default one.
/// </summary>
public abstract class SpanningBehaviour : StoreBehaviour
{
    private const string Other = StoreKeyspace.DefaultName;

    private readonly StoreKey _key = StoreKey.FromText(TestKeys.Unique());

    [Fact]
    public async Task Transaction_ChangesTheSameKeyInTwoKeyspaces_OnceOrNotAtAll()
    {
        var both = Store.Transact().When(Guard.NotExists(_key).In(Other)).Increment(_key, 1).Then(Operation.Increment(_key, 10).In(Other));
        var once = new WriteOptions { IdempotencyKey = Guid.NewGuid().ToString() };
        (await both.CommitAsync(once)).ThrowIfNotApplied();
        (await both.CommitAsync(once)).ThrowIfNotApplied();
        Assert.IsNotType<WriteOutcome.Applied>(await both.CommitAsync());

        var counted = (await Store.Transact().Increment(_key, 0).Then(Operation.Increment(_key, 0).In(Other)).CommitAsync()).ThrowIfNotApplied();
        Assert.Equal([1, 10], counted.Results.Select(static result => result.Number));
    }

    [Fact]
    public async Task Put_GoesToTheKeyspaceThatItNames_AlsoInANamespace()
    {
        var space = Store.Namespace("spanning");
        (await space.Transact().Then(Operation.Put(_key, "1"u8.ToArray()).In(Other)).CommitAsync()).ThrowIfNotApplied();

        var read = (await space.Transact().Get(_key).Then(Operation.Get(_key).In(Other)).CommitAsync()).ThrowIfNotApplied();
        Assert.Equal([0, 1], read.Results.Select(static result => result.Items.Length));
    }

    [Fact]
    public async Task Lock_ProtectsAWriteInAnotherKeyspace()
    {
        var held = await Store.AcquireLockAsync(TestKeys.Unique());
        var write = held.Store.Transact().Then(Operation.Put(_key, "1"u8.ToArray()).In(Other));
        (await write.CommitAsync()).ThrowIfNotApplied();
        await held.DisposeAsync();

        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(async () => await write.CommitAsync())).Code);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Token_ProtectsWritesThroughTheStoreOfAnotherKeyspace(bool isLockInDefault)
    {
        var (lockKeyspace, keyspace) = isLockInDefault ? (Other, "tests") : ("tests", Other);
        var held = await Store.InKeyspace(lockKeyspace).AcquireLockAsync(TestKeys.Unique());
        var fenced = held.Store.InKeyspace(keyspace);
        (await fenced.PutAsync(_key, "1"u8.ToArray())).ThrowIfNotApplied();
        Assert.Equal(1, (await fenced.DeletePrefixAsync(_key.Bytes)).Count);
        var put = (await fenced.PutAsync(_key, "2"u8.ToArray())).ThrowIfNotApplied();
        await held.DisposeAsync();

        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(async () => await fenced.DeleteAsync(_key))).Code);
        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(async () => await fenced.DeletePrefixAsync(_key.Bytes))).Code);
        Assert.Equal(put.Revision, (await Store.InKeyspace(keyspace).GetAsync(_key))!.Revision);
    }

    [Fact]
    public async Task Transact_ReadsAndWritesTwoKeyspaces_AndIsRepeatedForEither()
    {
        var rounds = 0;

        await Store.TransactAsync(async tx =>
        {
            tx.Put(_key, $"saw {(await tx.In(Other).GetAsync(_key))?.GetText()}");
            if (++rounds == 1)
            {
                (await Store.Transact().Then(Operation.Increment(_key, 7).In(Other)).CommitAsync()).ThrowIfNotApplied();
            }

            tx.In(Other).Delete(_key);
        });

        Assert.Equal((2, "saw 7"), (rounds, (await Store.GetAsync(_key))!.GetText()));
        Assert.Null(await Store.TransactAsync(tx => tx.In(Other).GetAsync(_key)));
    }

    // The keyspace of the store knows nothing of the write, and would say that it never happened.
    [Fact]
    public async Task Transact_IsPerformedOnce_WhenTheAnswerOfAnotherKeyspaceIsLost()
    {
        var faulty = new FaultyStore(Store)
        {
            OnCommit = async (transaction, options) =>
                transaction.IsReadOnly ? null : new WriteOutcome.Unknown((await Store.CommitAsync(transaction, options)).RequestId),
        };

        await faulty.TransactAsync(async tx => tx.In(Other).Put(_key, (await tx.In(Other).GetAsync(_key))?.GetText() + "x"));

        Assert.Equal("x", (await Store.TransactAsync(tx => tx.In(Other).GetAsync(_key)))!.GetText());
    }

    [Theory]
    [InlineData("nowhere", ErrorCode.KeyspaceNotFound)]
    [InlineData("tests", ErrorCode.BadRequest)]
    public async Task Transaction_IsRefused_WithAnUnknownKeyspaceOrOneKeyUnderTwoNames(string keyspace, ErrorCode expected)
    {
        var refused = Store.Transact().Put(_key, "1").Then(Operation.Delete(_key).In(keyspace));

        Assert.Equal(expected, (await Assert.ThrowsAsync<StoreException>(async () => await refused.CommitAsync())).Code);
        Assert.Null(await Store.GetAsync(_key));
    }
}
