using System.Text;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Simulation;
using OrleansStore.Storage.Testing;
using OrleansStore.Verification;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>One seed: processes die and come back under this program or an older one, whichever their data allow, while upgrades are finished at any moment. No
/// replica may meet what its program does not know.</summary>
internal sealed class ReleaseRun : IDisposable
{
    private const int Datacenters = 3;
    private const int Buckets = 4;
    private const int Steps = 30;

    private static readonly ProgramRelease Old = new(2, FeatureLevels.Initial, "0.1.0");
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ulong _seed;
    private readonly SplitMix64 _random;
    private readonly VirtualDatacenters _store;
    private readonly Dictionary<StoreKey, string> _acknowledged = [];
    private int _writes;

    public ReleaseRun(ulong seed)
    {
        (_seed, _random) = (seed, new SplitMix64(seed));
        _store = new VirtualDatacenters(Datacenters, seed, buckets: Buckets, diskTime: TimeSpan.FromMilliseconds(1 + _random.Next(20)), program: Old);
    }

    /// <summary>How often a datacenter came back under the older program.</summary>
    public int Returns { get; private set; }

    /// <summary>Whether the data had risen before the run healed the store.</summary>
    public bool HasRisen { get; private set; }

    public void Run()
    {
        try
        {
            for (var step = 0; step < Steps; step++)
            {
                Write();
                Step();
                _store.World.RunFor(TimeSpan.FromMilliseconds(_random.Next(2) == 0 ? _random.Next(60) : _random.Next(4_000)));
                Check();
            }

            Heal();
        }
        catch (Exception exception)
        {
            var checker = (exception as SimulationViolationException)?.Property is { } property ? $"{property}" : "no checker";
            Assert.Fail($"seed {_seed} at {new TimeSpan(_store.World.NowTicks)}, found by {checker}: {exception}");
        }
    }

    public void Dispose() => _store.Dispose();

    private void Step()
    {
        var number = 1 + _random.Next(Datacenters);
        if (_store[number] is not { } datacenter)
        {
            return;
        }

        if (_random.Next(3) == 0)
        {
            ((OwnUplink)datacenter.Uplink).FinalizeUpgrade();
        }
        else
        {
            _store.Kill(number, (CrashLoss)(1 + _random.Next(3)));
            var mayBeOld = FloorOf(number) <= Old.Supported;
            var isOld = mayBeOld && _random.Next(3) == 0;
            Returns += isOld ? 1 : 0;
            _store.SetProgram(number, isOld ? Old : ProgramRelease.Current);
            _store.Start(number);
        }
    }

    private ushort FloorOf(int number)
    {
        var path = $"/data/dc{number}/{FormationRecord.FileName}";
        return FormationRecord.Decode(path, _store.DiskOf(number).Content(path)).MinimumLevels.Own;
    }

    private void Write()
    {
        var number = 1 + _random.Next(Datacenters);
        if (_store[number] is not { } datacenter)
        {
            return;
        }

        for (var i = 0; i < 4; i++)
        {
            var name = $"{_writes++}";
            _ = _store.ProcessOf(number).Start(async () =>
            {
                var key = StoreKey.FromText(name);
                var written = await datacenter.Store.WriteAsync(
                    Transaction.Of(Operation.Put(key, Encoding.UTF8.GetBytes(name))), default, VirtualDatacenters.Context(TimeSpan.FromSeconds(5)), default);
                if (written.Result.Status == WriteStatus.Applied)
                {
                    _acknowledged[key] = name;
                }
            });
        }
    }

    private void Check()
    {
        Require(_store.Failure is null, $"a datacenter has ended: {_store.Failure}");
        for (var number = 1; number <= Datacenters; number++)
        {
            for (uint bucket = 0; bucket < Buckets && _store[number] is { } datacenter; bucket++)
            {
                Require(datacenter.Buckets.FailureOf(new BucketId(bucket)) is not { } failure,
                    $"bucket {bucket} of dc{number} has stopped: {datacenter.Buckets.FailureOf(new BucketId(bucket))}");
            }
        }
    }

    /// <summary>Upgrades all, finishes that, and reads what was acknowledged.</summary>
    private void Heal()
    {
        _store.AwaitReady();
        HasRisen = Enumerable.Range(1, Datacenters).Any(number => _store[number]!.Uplink.FeatureFloor > FeatureLevels.Initial);
        for (var number = 1; number <= Datacenters; number++)
        {
            _store.Upgrade(number, ProgramRelease.Current);
            _store.AwaitReady();
        }

        _store.World.RunFor(TimeSpan.FromSeconds(2));
        ((OwnUplink)_store[1]!.Uplink).FinalizeUpgrade();
        _store.World.RunUntil(() => Enumerable.Range(1, Datacenters).All(number => _store[number]!.Uplink.FeatureFloor == FeatureLevels.Supported), Patience);
        Check();
        foreach (var (key, value) in _acknowledged)
        {
            var read = _store.Run(2, (datacenter, context) => datacenter.ReadAsync(key, ReadConsistency.Linearizable, context, default));
            if (read.Result.Status != ReadStatus.Found || Encoding.UTF8.GetString(read.Result.Record!.Value.Span) != value)
            {
                throw new SimulationViolationException(
                    new Violation(VerifiedProperty.QuorumDurability, $"{value} was acknowledged, and reading it gives {read.Result.Status}"));
            }
        }

        _store.Stop();
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationViolationException(new Violation(VerifiedProperty.Releases, otherwise));
        }
    }
}
