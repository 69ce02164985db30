using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>Updates keep the expiry, lease and flags of a record.</content>
public abstract partial class StoreBehaviour
{
    private const uint SomeFlags = 0x8000_002A;

    [ContractTheory]
    [InlineData("update")]
    [InlineData("transaction")]
    [InlineData("typed transaction")]
    [InlineData("increment")]
    public async Task Update_KeepsExpiryLeaseAndFlags(string way)
    {
        var lease = await Store.MakeLeaseAsync(TimeSpan.FromHours(1));
        var before = await PutWithMetadataAsync(Key("kept"), "1", lease);

        switch (way)
        {
            case "update":
                var outcome = await Store.AsJson<int>().UpdateAsync(Key("kept"), item => item!.Value + 1);
                Assert.Equal(await Store.AsJson<int>().GetAsync(Key("kept")), outcome);
                break;
            case "transaction":
                await Store.TransactAsync(async tx =>
                {
                    await tx.UpdateAsync(Key("kept"), "7");
                    await tx.UpdateAsync(Key("kept"), "2");
                });
                break;
            case "typed transaction":
                await Store.TransactAsync(tx => tx.AsJson<int>().UpdateAsync(Key("kept"), 2));
                break;
            default:
                await Store.IncrementAsync(Key("kept")).ThrowIfNotApplied();
                break;
        }

        var after = (await Store.GetAsync(Key("kept")))!;
        Assert.NotNull(before.ExpiresAt);
        Assert.Equal(("2", "application/json"), (after.GetText(), after.ContentType));
        Assert.Equal((before.ExpiresAt, lease, SomeFlags), (after.ExpiresAt, after.Lease, after.Flags));
        await Store.RevokeLeaseAsync(lease);
        await Until.TrueAsync("the record has ended with its lease", async () => await Store.GetAsync(Key("kept")) is null);
    }

    [ContractFact]
    public async Task Update_ReplacesOnlyTheMetadataThatTheChangeSets()
    {
        var lease = await Store.MakeLeaseAsync(TimeSpan.FromHours(1));
        var before = await PutWithMetadataAsync(Key("set"), "1", lease);

        var longer = await ApplyAsync(Change<int>.Put(2, TimeSpan.FromDays(2)));
        var detached = await ApplyAsync(Change<int>.Put(3).WithLease(null));
        var flagged = await ApplyAsync(Change<int>.Put(4).WithFlags(7));
        var permanent = await ApplyAsync(Change<int>.Put(5, Timeout.InfiniteTimeSpan));

        Assert.True(longer.ExpiresAt > before.ExpiresAt + TimeSpan.FromDays(1));
        Assert.Equal((lease, SomeFlags), (longer.Lease, longer.Flags));
        Assert.Equal((longer.ExpiresAt, null, SomeFlags), detached);
        Assert.Equal((longer.ExpiresAt, null, 7u), flagged);
        Assert.Equal((null, null, 7u), permanent);
        await Store.RevokeLeaseAsync(lease);

        async Task<(DateTimeOffset? ExpiresAt, LeaseId? Lease, uint Flags)> ApplyAsync(Change<int> change)
        {
            await Store.AsJson<int>().UpdateAsync(Key("set"), _ => change);
            var item = (await Store.GetAsync(Key("set")))!;
            return (item.ExpiresAt, item.Lease, item.Flags);
        }
    }

    [ContractFact]
    public async Task Update_CreatesAnIndependentRecord_WhenTheLeaseEndsDuringItsRound()
    {
        var lease = await Store.MakeLeaseAsync(TimeSpan.FromHours(1));
        await PutWithMetadataAsync(Key("ending"), "10", lease);
        var faulty = new FaultyStore(Store);
        faulty.OnCommit = async (_, _) =>
        {
            await Store.RevokeLeaseAsync(lease);
            await Until.TrueAsync("the record has ended with its lease", async () => await Store.GetAsync(Key("ending")) is null);
            return null;
        };

        var written = (await faulty.AsJson<int>().UpdateAsync(Key("ending"), item => (item?.Value ?? 0) + 1))!;

        Assert.Equal((1, null, 0u), (written.Value, written.Lease, written.Flags));
    }

    [ContractFact]
    public async Task TransactUpdate_IsRepeated_WhenTheLeaseEndsDuringItsRound()
    {
        var lease = await Store.MakeLeaseAsync(TimeSpan.FromHours(1));
        await PutWithMetadataAsync(Key("ending"), "10", lease);
        var rounds = 0;

        await Store.TransactAsync(async tx =>
        {
            await tx.UpdateAsync(Key("ending"), $"{++rounds}");
            await Store.RevokeLeaseAsync(lease);
            await Until.TrueAsync("the record has ended with its lease", async () => await Store.GetAsync(Key("ending")) is null);
        });

        var item = (await Store.GetAsync(Key("ending")))!;
        Assert.Equal(("2", null), (item.GetText(), item.Lease));
    }

    private async Task<StoreItem> PutWithMetadataAsync(StoreKey key, string json, LeaseId lease)
    {
        var put = Operation.Put(key, json, "application/json", Expiry.After(TimeSpan.FromHours(1)), lease.Owner, SomeFlags);
        await Store.TransactAsync(tx =>
        {
            tx.Then(put);
            return ValueTask.CompletedTask;
        });
        return (await Store.GetAsync(key))!;
    }
}
