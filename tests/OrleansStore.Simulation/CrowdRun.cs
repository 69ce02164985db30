using System.Globalization;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Embedded.Testing;

namespace OrleansStore.Simulation;

/// <summary>One seed of conflicting transactions at their limit, with default settings, 64 buckets and a round trip of 150 to 300 ms.</summary>
/// <remarks>A wide transaction adds 1 to every key of a group, and a transfer keeps the group's sum. So the sum counts the wide commits.</remarks>
internal sealed class CrowdRun : IDisposable
{
    private const int Groups = 3;
    private const int Callers = 9;
    private const int Width = StoreLimits.MaxOperations;

    private readonly VirtualCluster _store;
    private readonly TimeSpan _roundTrip;
    private readonly int[] _acknowledged = new int[Groups];
    private readonly int[] _possible = new int[Groups];
    private readonly List<(int Datacenter, Task Work)> _callers = [];
    private bool _isStopped;

    private CrowdRun(ulong seed)
    {
        _roundTrip = TimeSpan.FromMilliseconds(150 + (50 * (int)(seed % 4)));
        _store = new(new() { Seed = seed, BucketCount = 64, Latency = _roundTrip / 2 });
    }

    private VirtualWorld World => _store.World;

    public static void Check(ulong seed)
    {
        using var alone = new NoContext();
        using var run = new CrowdRun(seed);
        if (Record.Exception(run.Run) is { } failure)
        {
            Assert.Fail($"seed {seed} at {run.World.Time}: {failure}\nreplay: SIM_SEED={seed} dotnet test tests/OrleansStore.Simulation --filter CrowdTests");
        }
    }

    public void Dispose() => _store.Dispose();

    private static StoreKey KeyOf(int group, int number) => StoreKey.FromText($"{group}/{number % Width}");

    private static Transaction ForAll(int group, Func<StoreKey, Operation> step) => new([], [.. Enumerable.Range(0, Width).Select(i => step(KeyOf(group, i)))]);

    private static bool HasLocks(BucketView view)
    {
        for (var parts = view.Parts.Seek([]); parts.MoveNext();)
        {
            if (new PartItem(parts.Current).State == PartState.Prepared)
            {
                return true;
            }
        }

        return false;
    }

    private void Run()
    {
        World.RunFor(TimeSpan.FromSeconds(6));
        _callers.AddRange(Enumerable.Range(0, Callers).Select(static i => 1 + (i % 3)).Select(at => (at, (Task)_store.Begin(at, () => CallAsync(at)))));
        World.RunFor(TimeSpan.FromSeconds(2) + World.Milliseconds(4_000));
        InjectFault(1 + World.Random.Next(3));
        _isStopped = true;
        _store.RunUntil(() => _callers.TrueForAll(static each => each.Work.IsCompleted));
        Assert.All(_callers, static each => Assert.Null(each.Work.Exception));
        CheckRecovery();

        // Without rivals, this transaction gets all its votes, but its router does not live to see them.
        _ = _store.Begin(1, () => AddAsync(1, 0, TimeSpan.FromSeconds(5)));
        World.RunFor(_roundTrip * (0.6 + (World.Random.Next(4) / 10.0)));
        _store.Kill(1);
        CheckRecovery();
    }

    private void InjectFault(int victim)
    {
        if (World.Random.Next(2) == 0)
        {
            _store.Cut(victim);
            World.RunFor(World.Milliseconds(4_000));
            _store.Heal(victim);
        }
        else
        {
            _store.Kill(victim);
            _callers.RemoveAll(each => each.Datacenter == victim && !each.Work.IsCompleted);
            World.RunFor(World.Milliseconds(4_000));
            _store.Start(victim);
        }

        _store.AwaitReady();
    }

    private void CheckRecovery()
    {
        var silos = _store.Running.Select(number => _store[number].Buckets).ToList();
        var buckets = silos[0].Placement.Buckets.ToList();
        _store.RunUntil(() => buckets.TrueForAll(bucket => silos.Exists(silo => silo.StatusOf(bucket) is { Role: RaftRole.Leader })));
        World.RunFor(TimeSpan.FromSeconds(2) + (4 * _roundTrip));
        var locked = buckets.Count(bucket => silos.Exists(silo => silo.StatusOf(bucket) is { Role: RaftRole.Leader } && HasLocks(silo.ViewOf(bucket)!)));
        Assert.True(locked == 0, $"Keys of {locked} buckets are still locked.");
        Assert.All(Enumerable.Range(0, Groups), group => Assert.True(_store.Run(2, () => TryCheckSumAsync(2, group))));
    }

    private async Task<bool> CallAsync(int at)
    {
        while (!_isStopped)
        {
            // A third of the deadlines pass during the vote.
            var (group, from) = (World.Random.Next(Groups), World.Random.Next(4));
            var timeout = World.Random.Next(3) == 0 ? (_roundTrip / 2) + World.Milliseconds(400) : TimeSpan.FromSeconds(5);
            await (World.Random.Next(3) switch
            {
                0 => AddAsync(at, group, timeout),
                1 => TryCheckSumAsync(at, group),
                _ => (Task)WriteAsync(at, new([], [Operation.Increment(KeyOf(group, from), -7), Operation.Increment(KeyOf(group, from + 1), 7)]), timeout),
            });
            await Task.Delay(_roundTrip, _store.ProcessOf(at).Time);
        }

        return true;
    }

    private async Task<WriteStatus> AddAsync(int at, int group, TimeSpan timeout)
    {
        _possible[group]++;
        var status = (await WriteAsync(at, ForAll(group, static key => Operation.Increment(key)), timeout)).Status;
        _acknowledged[group] += status == WriteStatus.Applied ? 1 : 0;
        _possible[group] -= status is WriteStatus.Applied or WriteStatus.OutcomeUnknown ? 0 : 1;
        return status;
    }

    private async Task<bool> TryCheckSumAsync(int at, int group)
    {
        var least = _acknowledged[group];
        if (await WriteAsync(at, ForAll(group, static key => Operation.Get(key)), TimeSpan.FromSeconds(5)) is not { Status: WriteStatus.Applied } read)
        {
            return false;
        }

        var sum = read.Steps.SelectMany(static step => step.Records).Sum(static record => int.Parse(record.Value.Span, CultureInfo.InvariantCulture));
        Assert.Equal(0, sum % Width);
        Assert.InRange(sum / Width, least, _possible[group]);
        return true;
    }

    private async Task<WriteResult> WriteAsync(int at, Transaction transaction, TimeSpan timeout) =>
        (await _store[at].Store.WriteAsync(transaction, default, VirtualCluster.Context(timeout), CancellationToken.None)).Result;
}
