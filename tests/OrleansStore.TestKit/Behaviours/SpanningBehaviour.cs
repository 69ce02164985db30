using OrleansStore.Client;

namespace OrleansStore.TestKit.Behaviours;

/// <summary>
/// What holds for transactions over keyspaces, whichever way leads to the store. The store of the tests is a keyspace other than the default one.
/// </summary>
public abstract class SpanningBehaviour : StoreBehaviour
{
    private const string Other = StoreKeyspace.DefaultName;

    private readonly StoreKey _key = StoreKey.FromText(TestKeys.Unique());

    private string Key => _key.GetText();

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
                transaction.IsReadOnly ? null : throw new OutcomeUnknownException((await Store.CommitAsync(transaction, options)).RequestId),
        };

        await faulty.TransactAsync(async tx => tx.In(Other).Put(_key, (await tx.In(Other).GetAsync(_key))?.GetText() + "x"));

        Assert.Equal("x", (await Store.TransactAsync(tx => tx.In(Other).GetAsync(_key)))!.GetText());
    }

    [Fact]
    public async Task Transact_SeesItsOwnWrites_UnderEveryNameOfTheirPlace()
    {
        var view = Store.InKeyspace(Other).Namespace("acme");

        await view.TransactAsync(async tx =>
        {
            tx.Put(Key, "a");
            await tx.In(Other).UpdateAsync(Key, await tx.In(Other).GetTextAsync(Key) + "b");
            await tx.In(view).UpdateAsync(Key, await tx.In(view).GetTextAsync(Key) + "c");
            Assert.Equal("abc", await tx.In(Store.InKeyspace(Other)).GetTextAsync($"~acme/{Key}"));
        });

        Assert.Equal("abc", await view.GetTextAsync(Key));
    }

    [Fact]
    public async Task Transact_LeavesAndEntersNamespaces_AndIsRepeatedForEach()
    {
        var (acme, bolt, directory, rounds) = (Store.Namespace("acme"), Store.Namespace("bolt").Namespace("eu"), Store.InKeyspace(Other), 0);

        await acme.TransactAsync(async tx =>
        {
            tx.Put(Key, $"saw {await tx.In(directory).GetTextAsync(Key)}");
            if (++rounds == 1)
            {
                await directory.PutTextAsync(Key, "taken").ThrowIfNotApplied();
            }

            tx.In(bolt).Put($"{{{Key}}}/1", "nested");
            Assert.Equal($"{{{Key}}}/1", Assert.Single(await tx.In(bolt).ListAsync($"{{{Key}}}/")).Key.GetText());
        });

        Assert.Equal((2, "saw taken", "nested"), (rounds, await acme.GetTextAsync(Key), await bolt.GetTextAsync($"{{{Key}}}/1")));
    }

    [Fact]
    public async Task Transact_KeepsTheLocksOfAnotherView_AndRefusesAnotherClient()
    {
        var held = await Store.AcquireLockAsync(Key);
        var fenced = Store.ProtectedBy(held.Token);
        await held.DisposeAsync();

        var lost = await Assert.ThrowsAsync<StoreException>(async () => await Store.TransactAsync(async tx => tx.In(fenced).Put(Key, "late")));
        await Assert.ThrowsAsync<ArgumentException>(async () => await Store.TransactAsync(async tx => tx.In(new FaultyStore(Store)).Put(Key, "foreign")));

        Assert.Equal(ErrorCode.LockLost, lost.Code);
        Assert.Null(await Store.GetAsync(Key));
    }

    [Theory]
    [InlineData("bound")]
    [InlineData("text")]
    [InlineData("keyspace")]
    public async Task Transact_HidesTheExceptionOfTornReads_AlsoInALaterRound(string failure)
    {
        var (balance, rounds) = ($"{Key}-balance", 0);
        await Store.PutTextAsync(Key, "open").ThrowIfNotApplied();

        var result = await Store.TransactAsync(async tx =>
        {
            if (await tx.GetTextAsync(Key) == "closed")
            {
                return "closed";
            }

            var spent = failure == "text" ? "none" : "0";
            var (state, amount) = ++rounds == 1 ? ("still open", "100") : ("closed", spent);
            await Store.Transact().Put(Key, state).Put(balance, amount).CommitAsync().ThrowIfNotApplied();
            var account = failure == "keyspace" && rounds == 2 ? tx.In("nowhere") : tx.In(Store);
            account.Increment(balance, -80, min: 0);
            return await account.GetTextAsync(balance);
        });

        Assert.Equal(("closed", 2), (result, rounds));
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
