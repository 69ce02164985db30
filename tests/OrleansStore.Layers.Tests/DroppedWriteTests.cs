namespace OrleansStore.Layers.Tests;

/// <summary>A write whose task the function drops is committed with the others, or nothing is.</summary>
[Trait("Category", "Quick")]
public sealed class DroppedWriteTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    [Theory]
    [InlineData("put")]
    [InlineData("put with a unique value")]
    [InlineData("update")]
    [InlineData("delete")]
    [InlineData("update of a record")]
    [InlineData("update of a text")]
    [InlineData("typed update")]
    [InlineData("job with an id")]
    [InlineData("cancellation")]
    public async Task Write_ThatIsNotAwaited_IsNotLeftOutOfTheCommit(string write)
    {
        var (users, jobs) = (await _store.OpenUsersAsync(), _store.Queue<int>("jobs"));
        await users.PutAsync("1", new User("a@x"));
        await _store.WriteAsync("count", "0");
        await jobs.EnqueueAsync(0, id: "old");
        var before = await _store.DumpAsync();

        var failure = await Record.ExceptionAsync(async () => await _store.TransactAsync(tx =>
        {
            tx.Put("other", "1");
            _ = write switch
            {
                "put" => users.In(tx).PutAsync("2", new User(null)).AsTask(),
                "put with a unique value" => users.In(tx).PutAsync("2", new User("b@x")).AsTask(),
                "update" => users.In(tx).UpdateAsync("1", user => user with { Team = "red" }).AsTask(),
                "delete" => users.In(tx).DeleteAsync("1").AsTask(),
                "update of a record" => tx.UpdateAsync("count", "1"u8.ToArray()).AsTask(),
                "update of a text" => tx.UpdateAsync("count", "1").AsTask(),
                "typed update" => tx.AsJson<int>().UpdateAsync("count", 1).AsTask(),
                "cancellation" => jobs.In(tx).CancelAsync("old").AsTask(),
                _ => jobs.In(tx).EnqueueAsync(1, id: "a").AsTask(),
            };
            return default;
        }));

        // A write that happens to finish before the function returns is part of the commit.
        var after = await _store.DumpAsync();
        Assert.True(failure is null or InvalidOperationException, $"{failure}");
        Assert.Equal(failure is null, after.Remove(after.Find(record => record.StartsWith("other ", StringComparison.Ordinal)) ?? ""));
        Assert.Equal(failure is not null, before.SequenceEqual(after));
    }

    [Theory]
    [InlineData("never", false)]
    [InlineData("await", true)]
    [InlineData("await all", true)]
    public async Task RefusedWriteBehindATask_PreventsTheCommit_UnlessTheFunctionHasCaughtIt(string awaits, bool commits)
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x"));

        var failure = await Record.ExceptionAsync(async () => await _store.TransactAsync(async tx =>
        {
            Task[] puts = [users.In(tx).PutAsync("2", new User("a@x")).AsTask(), users.In(tx).PutAsync("3", new User("b@x")).AsTask()];
            await Until.TrueAsync("both puts have ended", () => puts.All(static put => put.IsCompleted));
            if (awaits != "never")
            {
                await Assert.ThrowsAsync<UniqueIndexException>(() => awaits == "await" ? puts[0] : Task.WhenAll(puts));
            }

            tx.Put("billed", "2");
        }));

        Assert.Equal(commits ? null : typeof(UniqueIndexException), failure?.InnerException?.GetType() ?? failure?.GetType());
        Assert.Equal((commits, commits ? 2 : 1), (await _store.GetTextAsync("billed") is not null, (int)await users.CountAsync()));
    }

    [Fact]
    public async Task FailedWrite_FailsTheCompletion_UnlessItWasAwaited()
    {
        var (users, jobs) = (await _store.OpenUsersAsync(), _store.Queue<int>("jobs"));
        await jobs.EnqueueAsync(1);
        Exception? failure = null;

        await jobs.ProcessDueAsync(async (job, cancellation) =>
        {
            failure = await Record.ExceptionAsync(() => job.CompleteAsync(
                tx =>
                {
                    Drop(users.In(tx).PutAsync("", new User(null), cancellation));
                    tx.Increment("dropped");
                },
                cancellation));
            await job.CompleteAsync(
                async tx =>
                {
                    await Assert.ThrowsAnyAsync<ArgumentException>(async () => await users.In(tx).PutAsync("", new User(null), cancellation));
                    tx.Increment("awaited");
                },
                cancellation);
        });

        Assert.IsAssignableFrom<ArgumentException>(Assert.IsType<InvalidOperationException>(failure).InnerException);
        Assert.Equal((null, "1"), (await _store.GetTextAsync("dropped"), await _store.GetTextAsync("awaited")));

        static void Drop(ValueTask write) => Assert.True(write.IsFaulted);
    }
}
