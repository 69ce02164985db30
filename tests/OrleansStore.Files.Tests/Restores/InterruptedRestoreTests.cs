using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Files.Tests.Restores.RestoreCalls;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>A store while a restore runs, and after its process has died.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class InterruptedRestoreTests : IDisposable
{
    private static readonly byte[] FileBytes = ClusterCalls.RandomBytes(ClusterSettings.BlockBytes + 1);

    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _original;
    private readonly RestoreSpec _spec;

    public InterruptedRestoreTests()
    {
        _original = _scene.Start();
        _original.PutKeyspace(new KeyspaceWish("orders") { Buckets = 2 });
        _original.Fill(40);
        _original.Fill(20, "orders");
        _original.Put(1, "file", FileBytes);
        _spec = new RestoreSpec(_original.TakeBackup());
    }

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void HalfLoadedKeyspaces_ServeNoCaller_WhileOthersKeepWorking()
    {
        var (store, operation, resumed) = BeginAndPause();
        store.PutKeyspace(new KeyspaceWish("other") { Buckets = 1 });

        Assert.Equal("default* orders* other", store.Keyspaces());
        Action[] calls =
        [
            () => store.Get("key-1", through: 3),
            () => store.List("orders"),
            () => store.Write("a", "1"),
            () => store.Lock("job", "orders"),
            () => store.Read(2, "file"),
            () => store.Commit(new Transaction([], [PutOf("a", "1"), PutOf("b", "1").In("orders")]), "other"),
            () => store[2].Store.WatchAsync(WatchRequest.ForPrefix("key"), ClusterCalls.Context.Principal, CancellationToken.None),
        ];
        Assert.All(calls, call => Assert.Contains($"is being restored from the backup {_spec.Backup}", Assert.Throws<StoreException>(call).Message));
        store.Write("a", "1", "other");
        Assert.Contains("being restored", Assert.Throws<StoreException>(() => store.Perform(new CreateBackupRequest(null), through: 2)).Message);

        resumed.SetResult();
        store.Await(operation);
        Assert.All(store.Numbers, number => Assert.NotNull(store.Get("key-1", "orders", number)));
    }

    [Fact]
    public void WriteJustBeforeTheDefaultKeyspaceCloses_IsKept_AndTheRestoreIsRefused()
    {
        var store = _scene.Start();

        // The third datacenter admits the write before it learns of the restore, but after the last check that the keyspace is empty.
        var operation = store.Execute(1, new RestoreRequest(_spec));
        store.RunUntil(() => store.StepOf(1) == "creating keyspaces");
        var write = store.Begin(3, () => store.ExecuteAsync(3, new CommitRequest(Transaction.Of(PutOf("key-1", "mine")), default)));

        Assert.Contains("default exists and is not empty", Assert.Throws<StoreException>(() => store.Await(operation)).Message);
        Assert.Equal(WriteStatus.Applied, store.Finish(write).Result.Status);
        Assert.Equal("default", store.Keyspaces());
        Assert.Equal(["key-1=mine"], store.List());
    }

    [Theory]
    [InlineData("creating keyspaces", 30)]
    [InlineData("loading", 15)]
    [InlineData("opening", 10)]
    public void Restore_IsResumedThroughAnotherDatacenter_AfterItsProcessDied(string step, int milliseconds) => KillAndResume(step, milliseconds);

    [Fact]
    [Trait("Category", "Long")]
    public void Restore_IsResumed_AfterACrashAtAnyMoment()
    {
        for (var milliseconds = 0; milliseconds < 600; milliseconds += 5)
        {
            KillAndResume("creating keyspaces", milliseconds);
        }
    }

    [Fact]
    public void Abort_LeavesAnEmptyStore_ThatCanBeRestoredAgain()
    {
        var (store, operation, resumed) = BeginAndPause();

        store.Perform(new AbortRestoresRequest(), through: 2);
        resumed.SetResult();

        Assert.Contains("aborted", Assert.Throws<StoreException>(() => store.Await(operation)).Message);
        Assert.Equal(("default", 0), (store.Keyspaces(), store.List().Count));
        store.Restore(_spec);
        AssertEqualsOriginal(store);
    }

    [Fact]
    public void AnotherBackup_NeedsReplace_AndLeavesNothingOfTheUnfinishedOne()
    {
        _original.Commit(new Transaction([], [.. Enumerable.Range(0, 30).Select(static i => Operation.Delete(StoreKey.FromText($"key-{i}")))]));
        var later = new RestoreSpec(_original.TakeBackup());
        var (store, _, _) = BeginAndPause();
        store.Restart(1);

        Assert.Contains("Repeat that restore", store.Refuse(later).Message);
        store.Restore(later with { Replaces = true });

        AssertEqualsOriginal(store);
    }

    [Fact]
    public void Abort_KeepsAKeyspaceThatExisted_WithoutTheLoadedRecords()
    {
        var store = _scene.Start();
        store.PutKeyspace(new("mine") { Buckets = 2 });
        _scene.PauseWhileLoading(store, afterReads: 2);
        store.Execute(1, new RestoreRequest(_spec with { Keyspace = "default", As = "mine" }));
        store.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.NotEqual(0, store.Execute(2, new KeyspaceUsageRequest(), "mine").Records);

        store.Perform(new AbortRestoresRequest(), through: 2);

        store.Write("a", "1", "mine");
        Assert.Equal(["a=1"], store.List("mine"));
    }

    [Fact]
    public void Abort_KeepsAWriteThatCameJustBeforeTheMark()
    {
        var store = _scene.Start();
        store.PutKeyspace(new("mine") { Buckets = 2 });
        store.Write("a", "1", "mine");
        store.Run(1, () => store.RouterOf(1).Status.Restores.MarkAsync(new("mine") { MustExist = true }, _spec.MarkedBackup, "orders", default));

        store.Perform(new AbortRestoresRequest());

        Assert.Equal(["a=1"], store.List("mine"));
    }

    [Fact]
    public void Restore_Fails_WhenItsKeyspaceIsDeletedMeanwhile()
    {
        var (store, operation, resumed) = BeginAndPause();

        store.Execute(2, new DeleteKeyspaceRequest("orders", abandons: false));
        resumed.SetResult();

        Assert.Equal(ErrorCode.KeyspaceNotFound, Assert.Throws<StoreException>(() => store.Await(operation)).Code);
        store.Restore(_spec);
        AssertEqualsOriginal(store);
    }

    private (VirtualCluster Store, OperationStatus Operation, TaskCompletionSource Resumed) BeginAndPause()
    {
        var store = _scene.Start();
        var resumed = _scene.PauseWhileLoading(store, afterReads: 2);
        var operation = store.Execute(1, new RestoreRequest(_spec));
        store.World.RunFor(TimeSpan.FromSeconds(3));
        _scene.Target.Before = null;
        Assert.InRange(store.Execute(2, new KeyspaceUsageRequest()).Records, 1, 39);
        return (store, operation, resumed);
    }

    private void KillAndResume(string step, int milliseconds)
    {
        var store = _scene.Start();
        store.AwaitDisks();
        store.Execute(1, new RestoreRequest(_spec));
        store.RunUntil(() => store.StepOf(1) == step);
        store.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
        store.Kill(1);
        store.World.RunFor(TimeSpan.FromSeconds(3));

        if (store.Keyspaces() != "default orders")
        {
            store.Restore(_spec, through: 2);
        }

        AssertEqualsOriginal(store);
    }

    private void AssertEqualsOriginal(VirtualCluster store)
    {
        Assert.Equal("default orders", store.Keyspaces());
        Assert.Equal(_original.List(), store.List());
        Assert.Equal(_original.List("orders"), store.List("orders"));
        Assert.Equal(FileBytes, store.Read(2, "file"));
    }
}
