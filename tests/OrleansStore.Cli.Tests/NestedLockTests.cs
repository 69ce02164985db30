using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>Commands that run under several locks, and the list of locks. The tests have their own store, because they add a keyspace.</summary>
[Trait("Category", "Integration")]
public sealed class NestedLockTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly string _id = TestKeys.Unique();

    [Fact]
    public async Task EveryWrite_NeedsTheOuterLock_EvenInAnotherKeyspace()
    {
        const string keyspace = "nested-locks";
        using var store = real.Connect();
        await store.CreateKeyspaceAsync(keyspace, new KeyspaceOptions { Buckets = 2 });
        var outer = await store.AcquireLockAsync($"outer-{_id}");
        await using var inner = await store.InKeyspace(keyspace).AcquireLockAsync($"inner-{_id}");
        var ostore = new Ostore(real.Addresses) { Locks = $"{outer.Token},{inner.Token}" };
        var line = Encoding.UTF8.GetBytes($$"""{"key":"{{_id}}/imported","value":"MQ=="}""" + "\n");
        string[][] writes = [["put", $"{_id}/a", "1"], ["incr", $"{_id}/a"], ["del", $"{_id}/a"], ["import", "-"]];
        foreach (var write in writes)
        {
            (await ostore.RunAsync(write[0] == "import" ? line : [], CancellationToken.None, [.. write, "--keyspace", keyspace])).Ends(ExitCode.Ok);
        }

        await store.InKeyspace(keyspace).DeleteAsync($"{_id}/imported").ThrowIfNotApplied();
        await outer.DisposeAsync();

        foreach (var write in writes)
        {
            var result = await ostore.RunAsync(write[0] == "import" ? line : [], CancellationToken.None, [.. write, "--keyspace", keyspace]);
            Assert.Contains("lock", result.Errors);
        }

        Assert.Empty(await store.InKeyspace(keyspace).ScanAsync(ScanOptions.OfPrefix(_id)).ToListAsync());
    }

    [Fact]
    public async Task Locks_ListsTheHeldLocksOfAPrefix()
    {
        using var store = real.Connect();
        await using var held = await store.AcquireLockAsync($"{_id}/job", new LockOptions { Value = "host-1" });

        var listed = (await new Ostore(real.Addresses).RunAsync("locks", "--prefix", _id)).Ends(ExitCode.Ok).Output;

        Assert.Equal($"{_id}/job  fence {held.FencingToken}, 1 holding, 0 waiting  host-1", listed.TrimEnd());
    }
}
