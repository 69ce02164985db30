using System.Text.Json;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Indexes;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Collections;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;

using static OrleansStore.Files.Tests.Restores.RestoreCalls;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>The default keyspace cannot be deleted, so a restore replaces its data inside its buckets.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class ReplacedDefaultTests : IDisposable
{
    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _store;

    public ReplacedDefaultTests()
    {
        _store = _scene.Start();
        _store.Fill(40);
    }

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void RecordsFilesAndVersioning_BecomeThoseOfTheBackup()
    {
        var bytes = ClusterCalls.RandomBytes(ClusterSettings.BlockBytes + 1);
        _store.Put(1, "docs/a", bytes);
        var (spec, saved) = (TakeBackup(), _store.List());
        _store.PutKeyspace(new KeyspaceWish("default") { ChangeVersions = static rules => rules.With("docs/", new(IsLocked: false)) });
        _store.Put(1, "docs/a", ClusterCalls.RandomBytes(10_000));
        _store.Put(1, "docs/b", [1]);
        _store.Write("key-1", "changed");
        var later = _store.Write("later", "1");

        _store.Restore(spec);

        Assert.Equal(saved, _store.List());
        Assert.Equal(bytes, _store.Read(2, "docs/a"));
        Assert.Equal((1, 0), (_store.Execute(1, new KeyspaceUsageRequest()).Files, _store.Execute(1, new ListKeyspacesRequest())[0].Versions.Count));
        Assert.True(_store.Write("later", "2") > later);
    }

    [Fact]
    public void Indexes_BecomeThoseOfTheBackup_EvenIfItBreaksALaterOne()
    {
        var documents = Enumerable.Range(0, 12).Select(static i => (Key: $"people/@doc/{i}", Json: $$"""{"email":"e{{i}}","team":"red"}""")).ToList();
        Declare("email");
        documents.ForEach(each => _store.Write(each.Key, each.Json));
        var spec = TakeBackup();
        _store.Commit(new Transaction([], [.. documents.Select(static each => Operation.Delete(StoreKey.FromText(each.Key)))]));
        Declare("team");
        _store.Write("people/@doc/new", """{"email":"later","team":"red"}""");

        _store.Restore(spec);

        Assert.Equal((1, 0), (CountWith("e3"), CountWith("later")));
        Assert.Equal(WriteStatus.DuplicateValue, _store.Commit(Transaction.Of(PutOf("people/@doc/x", """{"email":"e3"}"""))).Status);
        _store.Write("people/@doc/y", """{"email":"later","team":"red"}""");

        int CountWith(string email) =>
            _store.Execute(1, new QueryIndexRequest("people", new("email") { Equal = [[JsonSerializer.SerializeToElement(email)]] })).Documents.Length;
    }

    [Fact]
    public void ObjectLock_StopsTheRestore_BeforeAnythingIsDeleted()
    {
        var spec = TakeBackup();
        _store.PutKeyspace(new KeyspaceWish("default") { ChangeVersions = static rules => rules.With("docs/", new(IsLocked: true)) });

        Assert.Contains("object lock", _store.Refuse(spec).Message, StringComparison.Ordinal);
        Assert.Equal(("default", 40), (_store.Keyspaces(), _store.List().Count));
    }

    [Fact]
    public void InterruptedRestore_IsInTheStatus_AndIsResumed()
    {
        var (spec, saved) = (TakeBackup(), _store.List());
        _store.Write("later", "1");
        _scene.PauseWhileLoading(_store, afterReads: 2);
        _store.Execute(1, new RestoreRequest(spec));
        _store.World.RunFor(TimeSpan.FromSeconds(3));
        _scene.Target.Before = null;
        _store.Restart(1);

        Assert.Equal($"{spec.Backup}", Assert.Single(_store.Execute(2, new StatusRequest()).Keyspaces).Keyspace.RestoringFrom);
        _store.Restore(spec, through: 2);

        Assert.Equal(saved, _store.List());
        Assert.Empty(_store.Execute(2, new StatusRequest()).Keyspaces);
    }

    [Fact]
    public void ResumedRestore_WithoutReplace_LeavesAPartlyEmptiedKeyspaceClosed()
    {
        var (spec, saved) = (TakeBackup(), _store.List());
        var router = ((StoreRouter)_store[1].Store).DefaultKeyspace;
        _store.Run(1, async () => await router.Status.Restores.MarkAsync(new KeyspaceWish("default"), spec.MarkedBackup, "default", default));

        Assert.Contains("--replace", _store.Refuse(spec with { Replaces = false }).Message, StringComparison.Ordinal);

        Assert.NotNull(Assert.Single(_store.Execute(2, new StatusRequest()).Keyspaces).Keyspace.RestoringFrom);
        _store.Restore(spec);
        Assert.Equal(saved, _store.List());
    }

    private RestoreSpec TakeBackup() => new(_store.TakeBackup()) { Keyspace = "default", Replaces = true };

    private void Declare(string member)
    {
        var change = new CollectionChange { Creates = true, Declare = [new(member, [new([member], ValueKind.Text)], IsUnique: true, IgnoresCase: false)] };
        while (!_store.Execute(1, new CollectionRequest("people", change)).IsSettled)
        {
            _store.World.RunFor(TimeSpan.FromMilliseconds(200));
        }
    }
}
