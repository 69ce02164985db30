using System.Collections.Concurrent;
using System.Diagnostics;

namespace OrleansStore.Layers.Tests.Collections;

public sealed class TransportTests
{
    [Fact, Trait("Category", "Quick")]
    public async Task OverHttp_EachCallTakesOneRequest_AndAnUpdateTwo()
    {
        await using var store = await LayerStore.StartAsync();
        await store.Client.OpenUsersAsync();
        await Until.TrueAsync("the indexes are settled", async () => (await (await store.Client.OpenUsersAsync()).Stored.LoadAsync(default)).Status.IsSettled);
        using var trace = new Activity("test").Start();
        ConcurrentQueue<string> calls = [];
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "OrleansStore.Client",
            Sample = (ref options) => options.Parent.TraceId == trace.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = call => calls.Enqueue(call.TraceId == trace.TraceId ? $"{call.GetTagItem("db.operation.name")} " : ""),
        };
        ActivitySource.AddActivityListener(listener);

        var users = await store.Client.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x", "blue"), WriteCondition.NotExists);
        await users.UpdateAsync("1", user => user with { Email = "b@x" });
        await users.By("email").Equal("b@x").FirstOrDefaultAsync();
        await users.By("team").Equal("blue").PageAsync(20);
        await users.By("team").Equal("blue").CountAsync();
        await users.DeleteAsync("1");

        Assert.Equal("collection transaction get transaction query query query transaction ", string.Concat(calls));
    }

    [Fact, Trait("Category", "Slow")]
    public async Task OverGrains_AllCallsWork_FromAClientAndInASilo()
    {
        await using var clusters = await ThreeClusters.StartAsync();

        await UseAsync(clusters.Client(0).Namespace("client"));
        await UseAsync(clusters.InSilo(1).Namespace("silo"));

        static async Task UseAsync(IStore store)
        {
            await store.WriteAsync("users/@doc/odd", """{"Tags":7}""");
            var users = await store.OpenUsersAsync();
            Assert.Equal("odd", (await Assert.ThrowsAsync<IndexNotReadyException>(() => users.By("tag").IdsAsync())).Status.Problems.Single().DocumentId);
            await users.DeleteAsync("odd");
            await users.RebuildIndexAsync("tag");
            await users.WaitForIndexesAsync();

            var revision = await users.PutAsync("1", new User("a@x", "blue", 1, ["t"]));
            await users.PutManyAsync([new("2", new("b@x", "red", 2, ["t"])), new("3", new("c@x", "red", 3))]);
            var duplicate = await Assert.ThrowsAsync<UniqueIndexException>(async () => await users.UpdateAsync("2", user => user with { Email = "A@x" }));
            var invalid = await Assert.ThrowsAsync<StoreException>(() => store.WriteAsync("users/@doc/4", "[]"));
            await store.TransactAsync(async tx => await users.In(tx).PutAsync("4", new User((await users.In(tx).GetByAsync("email", "d@x"))?.Value.Email)));
            var query = users.By("team").AnyOf("blue", "red").AtMost(3).Where(user => user.Tags, "t").Descending();
            var first = await query.PageAsync(1);

            Assert.Equal(("email", "1", ErrorCode.InvalidDocument), (duplicate.Index, duplicate.OwnerId, invalid.Code));
            Assert.Equal(("2", "1", 2), (first.Ids(), (await query.PageAsync(5, first.NextCursor)).Ids(), await query.CountAsync()));
            Assert.Equal(revision, (await store.TransactAsync(tx => users.In(tx).GetByAsync("email", "a@x")))!.Revision);
            await Assert.ThrowsAsync<ArgumentException>(async () => await query.PageAsync(1, "%%"));
            await Assert.ThrowsAsync<InvalidOperationException>(() => store.OpenCollectionAsync<User>("users", all => all.Index("email", user => user.Team)));
            await users.DropIndexAsync("tag");
            Assert.True(await users.VerifyAsync() is { Documents: 4, IsConsistent: true });
        }
    }
}
