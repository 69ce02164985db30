using OrleansStore.Archive.Pruning;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Files.Tests.Restores.RestoreCalls;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>A restore in place that is cancelled, killed or given up.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class InterruptedReplacementTests : IDisposable
{
    private const string Orders = "orders";

    private static readonly int[] Delays = [0, 2, 4, 7, 10, 14, 19, 25, 33, 45, 60, 80, 110, 150, 200, 300, 500, 900];
    private static readonly byte[] FileBytes = ClusterCalls.RandomBytes(ClusterSettings.BlockBytes + 1);
    private static readonly KeyspacePolicy LaterPolicy = new() { DefaultTimeToLive = TimeSpan.FromDays(9), QuotaBytes = 1 << 20 };

    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _store;

    public InterruptedReplacementTests()
    {
        _store = _scene.Start();
        _store.PutKeyspace(new KeyspaceWish(Orders) { Buckets = 2, Policy = new() { History = TimeSpan.FromHours(1) } });
        _store.PutKeyspace(new KeyspaceWish("other") { Buckets = 1 });
    }

    private enum Phase
    {
        Marking,
        Exchanging,
        Loading,
    }

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData(Orders, false, false), InlineData(Orders, false, true), InlineData(Orders, true, false), InlineData(Orders, true, true)]
    [InlineData("default", false, false), InlineData("default", false, true), InlineData("default", true, false), InlineData("default", true, true)]
    public void AtEveryStep_TheKeyspaceIsWholeOrRestoring(string keyspace, bool kills, bool givesUp)
    {
        var (spec, saved) = FillAndBackUp(keyspace);
        HashSet<string> outcomes = [];

        // The interruption comes later in each round. The delays count from each phase, because the waits between them are long.
        foreach (var (phase, delay) in Enum.GetValues<Phase>().SelectMany(static phase => Delays.Select(delay => (phase, delay))))
        {
            _store.PutKeyspace(new KeyspaceWish(keyspace) { Policy = LaterPolicy });
            _store.Fill(30, keyspace);
            var former = _store.List(keyspace);
            Interrupt(spec, phase, TimeSpan.FromMilliseconds(delay), kills);

            if (StatusOf(keyspace).RestoringFrom is null)
            {
                var isUntouched = _store.List(keyspace).SequenceEqual(former);
                outcomes.Add(isUntouched ? "untouched" : "restored");
                Assert.Equal(isUntouched ? former : saved, _store.List(keyspace));
            }
            else if (givesUp && TryAbort())
            {
                outcomes.Add(_store.List(keyspace) is [] ? "emptied" : "kept");
                Assert.Equal(_store.List(keyspace) is [] ? [] : former, _store.List(keyspace));
                var policy = StatusOf(keyspace).Policy;
                Assert.Equal((LaterPolicy.DefaultTimeToLive, LaterPolicy.QuotaBytes), (policy.DefaultTimeToLive, policy.QuotaBytes));
            }
            else
            {
                outcomes.Add("repeated");
                _store.Restore(spec, through: 2);
                Assert.Equal(saved, _store.List(keyspace));
            }

            Assert.Equal("default orders other", string.Join(' ', _store.Keyspaces().Split(' ').Order()));
            Assert.Equal(WriteStatus.Applied, _store.Commit(new Transaction([], [PutOf("a", "1"), PutOf("b", "1").In("other")]), keyspace).Status);
        }

        Assert.Superset(givesUp ? ["kept", "emptied", "restored"] : new HashSet<string> { "repeated", "restored" }, outcomes);
    }

    [Fact]
    public void ReplacedKeyspace_GetsThePolicyOfTheBackup_AndIgnoresItsFormerQuotas()
    {
        _store.Put(1, "file", FileBytes, Orders);
        var (spec, saved) = FillAndBackUp(Orders);
        var policy = StatusOf(Orders).Policy;
        _store.PutKeyspace(new KeyspaceWish(Orders)
        {
            Policy = LaterPolicy with { QuotaBytes = 1, QuotaFileBytes = 1, QuotaRequests = 1, Compression = false, History = TimeSpan.Zero },
            ChangeVersions = static rules => rules.With("docs/", new(IsLocked: false)),
        });

        _store.Restore(spec);

        Assert.Equal(saved, _store.List(Orders));
        Assert.Equal(FileBytes, _store.Read(2, "file", Orders));
        Assert.Equal((policy, 0), (StatusOf(Orders).Policy, StatusOf(Orders).Versions.Count));
    }

    [Fact]
    public void BackupDuringARestore_IsPartial_AndPruningKeepsTheLastOneWithTheKeyspace()
    {
        var (spec, _) = FillAndBackUp(Orders);
        var complete = _store.TakeBackup();
        _scene.PauseWhileLoading(_store, afterReads: 0);
        _store.Execute(1, new RestoreRequest(spec));
        _store.RunUntil(() => _store.StepOf(1) == "loading");
        _scene.Target.Before = null;
        _store.Restart(1);

        var backup = _store.Execute(2, new CreateBackupRequest(null));
        Assert.Equal(ErrorCode.BackupDamaged, Assert.Throws<StoreException>(() => _store.Await(backup, through: 2)).Code);
        var partial = BackupService.Of(_store.RouterOf(2)).Operations.List().Single(each => each.Id == backup.Id).Backup!.Value;
        _store.Perform(new PruneBackupsRequest(null, new Retention(0, 0, 0), isDryRun: false), through: 2);

        Assert.Equal([Orders], _store.Execute(2, new GetBackupRequest(partial, null)).Manifest.Summary.PartialKeyspaces);
        Assert.Contains(Orders, _store.Execute(2, new GetBackupRequest(complete, null)).Manifest.Summary.Keyspaces);
    }

    private (RestoreSpec Spec, List<string> Saved) FillAndBackUp(string keyspace)
    {
        _store.Fill(20, keyspace);
        return (new RestoreSpec(_store.TakeBackup()) { Keyspace = keyspace, Replaces = true }, _store.List(keyspace));
    }

    private KeyspaceStatus StatusOf(string keyspace) =>
        Assert.Single(_store.Execute(2, new ListKeyspacesRequest()), each => each.Name == keyspace && !each.IsDeleting);

    private KeyspaceId? IdOf(string keyspace) => _store.RouterOf(1).Map.Topology.FindKeyspace(keyspace)?.Id;

    private void Interrupt(RestoreSpec spec, Phase phase, TimeSpan delay, bool kills)
    {
        var id = IdOf(spec.Keyspace!);
        var operation = _store.Execute(1, new RestoreRequest(spec));
        _store.RunUntil(() => phase switch
        {
            Phase.Marking => _store.StepOf(1) == "creating keyspaces",
            Phase.Exchanging => _store.StepOf(1) == "loading" || IdOf(spec.Keyspace!) != id,
            _ => _store.StepOf(1) == "loading",
        });
        _store.World.RunFor(delay);
        if (kills)
        {
            _store.Restart(1);
        }
        else
        {
            _store.Execute(1, new CancelOperationRequest(operation.Id));
            _store.RunUntil(() => _store.StepOf(1) is null);
        }

        // A change of the topology that was under way may still be chosen.
        _store.World.RunFor(TimeSpan.FromSeconds(10));
    }

    private bool TryAbort()
    {
        try
        {
            _store.Perform(new AbortRestoresRequest(), through: 2);
            return true;
        }
        catch (StoreException refusal) when (refusal.Message.Contains("has loaded everything", StringComparison.Ordinal))
        {
            return false;
        }
    }
}
