using System.Globalization;
using OrleansStore.Datacenters;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using OrleansStore.TestKit.Backups;

namespace OrleansStore.Embedded.Tests.Cuts;

/// <summary>
/// One seed: backups run back to back while clients write through changing datacenters, processes and links fail, buckets move, and keyspaces come and go.
/// </summary>
internal sealed class LedgerRun : IDisposable
{
    public const string Ledger = "ledger";

    private const int Clients = 5;
    private const int Accounts = 24;
    private const int Founders = 3;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(2);

    private readonly SplitMix64 _random;
    private readonly VirtualDatacenters _store;
    private readonly TestBackups _backups;
    private readonly List<LedgerWrite> _writes = [];
    private readonly List<Actor> _actors = [];
    private readonly PriorityQueue<Action, TimeSpan> _due = new();
    private int _temporaryKeyspaces;
    private string? _temporary;

    public LedgerRun(ulong seed)
    {
        _random = new SplitMix64(seed);
        var settings = new SiloOptions { MinSnapshotLogBytes = 4096, TrailingLogBytes = 1024 };
        var (latency, diskTime) = (Milliseconds(1 + (_random.Next(3) * 10)), Milliseconds(1 + (_random.Next(3) * 8)));
        _store = new VirtualDatacenters(Founders, seed, latency, buckets: 8, diskTime, spares: 1, settings: settings);

        // A hold of one tick postpones nothing. Backups must be consistent all the same.
        _backups = new TestBackups { Hold = seed % 3 == 0 ? settings.Raft.TickInterval : Milliseconds(500) };
        _backups.Target.Before = (action, _) => action == "write" ? Task.Delay(Milliseconds(_random.Next(40)), _store.World.Outside.Time) : Task.CompletedTask;
        KeyspaceCalls.Put(_store, 1, new KeyspaceWish(Ledger) { Buckets = 4 });
    }

    public List<(TimeSpan BegunAt, TakenBackup Backup)> Taken { get; } = [];

    public int FailedBackups { get; private set; }

    public int Writes => _writes.Count;

    private TimeSpan Now => new(_store.World.NowTicks);

    public void Run()
    {
        _actors.AddRange(Enumerable.Range(0, Clients).Select(_ => new Actor(WriteAsync)));
        _actors.AddRange(new Actor(BackUpAsync), new Actor(ChangeKeyspacesAsync));
        After(Milliseconds(_random.Next(10_000)), AddDatacenter);
        for (var end = Now + Length; Now < end;)
        {
            RunFor(Milliseconds(500 + _random.Next(3_000)));
            InjectFault();
        }

        // After the last fault has ended, a backup must succeed.
        _actors.RemoveRange(0, Clients);
        RunFor(TimeSpan.FromSeconds(3));
        for (var (before, limit) = (Taken.Count, Now + TimeSpan.FromMinutes(1)); Taken.Count == before; RunFor(Step))
        {
            Assert.True(Now < limit, "No backup succeeds in a healthy store.");
        }

        Assert.Null(_store.Failure);
        Taken.ForEach(each => Check(each.BegunAt, each.Backup));
    }

    public void Dispose() => _store.Dispose();

    private static TimeSpan Milliseconds(int count) => TimeSpan.FromMilliseconds(count);

    /// <summary>A backup is an instant if every write in it was sent before any write outside it was acknowledged, and each is whole.</summary>
    private void Check(TimeSpan begunAt, TakenBackup backup)
    {
        var holds = _writes.ToLookup(write => backup.TextOf(write.Key) is not null);
        var firstMissing = holds[false].Where(static write => write.AcknowledgedAt is not null).MinBy(static write => write.AcknowledgedAt);
        var lastHeld = holds[true].MaxBy(static write => write.SentAt);
        Assert.False(firstMissing?.AcknowledgedAt <= begunAt, $"The backup of {begunAt} lacks {firstMissing}.");
        Assert.False(firstMissing?.AcknowledgedAt < lastHeld?.SentAt, $"The backup of {begunAt} holds {lastHeld}, but not the earlier {firstMissing}.");
        Assert.DoesNotContain(holds[true], static write => write.HasFailed);

        var transfers = holds[true].Where(static write => write.Transfer is not null).Select(static write => write.Transfer!.Value).ToList();
        foreach (var account in Enumerable.Range(0, Accounts).Select(static number => $"account{number}"))
        {
            Assert.Equal(-transfers.Where(each => each.From == account).Sum(static each => each.Amount), BalanceOf(account, "default"));
            Assert.Equal(transfers.Where(each => each.To == account).Sum(static each => each.Amount), BalanceOf(account, Ledger));
        }

        foreach (var write in _writes.Where(write => backup.Manifest.Summary.Keyspaces.Contains(write.AlsoIn)))
        {
            Assert.Equal(backup.TextOf(write.Key), backup.TextOf(write.Key, write.AlsoIn!));
        }

        int BalanceOf(string account, string keyspace) => int.Parse(backup.TextOf(account, keyspace) ?? "0", CultureInfo.InvariantCulture);
    }

    private async Task WriteAsync(StoreDatacenter datacenter, TimeProvider time)
    {
        await Task.Delay(Milliseconds(_random.Next(4) == 0 ? _random.Next(600) : 0), time);
        var write = _random.Next(2) == 0 ? new LedgerWrite($"write{_writes.Count}", Now) : new LedgerWrite($"write{_writes.Count}", Now)
        {
            Transfer = ($"account{_random.Next(Accounts)}", $"account{_random.Next(Accounts)}", 1 + _random.Next(100)),
            AlsoIn = _random.Next(3) == 0 ? _temporary : null,
        };
        _writes.Add(write);
        var context = VirtualDatacenters.Context(TimeSpan.FromSeconds(3));
        var status = (await datacenter.Store.WriteAsync(write.ToTransaction(), default, context, CancellationToken.None)).Result.Status;
        write.AcknowledgedAt = status == WriteStatus.Applied ? Now : null;
        write.HasFailed = status is not (WriteStatus.Applied or WriteStatus.OutcomeUnknown);
    }

    private async Task BackUpAsync(StoreDatacenter datacenter, TimeProvider time)
    {
        await Task.Delay(Milliseconds(_random.Next(400)), time);
        var begunAt = Now;
        FailedBackups++;
        var backup = await _backups.TakeAsync(datacenter);
        FailedBackups--;
        Taken.Add((begunAt, backup));
    }

    private async Task ChangeKeyspacesAsync(StoreDatacenter datacenter, TimeProvider time)
    {
        await Task.Delay(Milliseconds(500 + _random.Next(3_000)), time);
        if (_temporary is { } name)
        {
            _temporary = null;
            await datacenter.Store.DeleteKeyspaceAsync(name, CancellationToken.None);
        }
        else
        {
            var wish = new KeyspaceWish($"temporary{++_temporaryKeyspaces}") { Buckets = 2 };
            _temporary = (await datacenter.Store.PutKeyspaceAsync(wish, CancellationToken.None)).Name;
        }
    }

    private void AddDatacenter()
    {
        string? join = null;
        var change = new DatacenterChange(DatacenterChangeKind.Add, $"dc{Founders + 1}");
        _actors.Add(new Actor(async (datacenter, time) =>
        {
            await Task.Delay(Milliseconds(300), time);
            if (join is null && (join = (await datacenter.Store.ChangeDatacenterAsync(change, CancellationToken.None)).Join) is { } text)
            {
                After(Step, () => _store.Join(Founders + 1, text));
            }
        }));
    }

    private void InjectFault()
    {
        var (number, other, duration) = (1 + _random.Next(Founders), 1 + _random.Next(Founders), Milliseconds(_random.Next(2_500)));
        switch (_random.Next(4))
        {
            case 0 when _store[number] is not null:
                _actors.ForEach(actor => actor.Abandon(_store.ProcessOf(number)));
                _store.Kill(number, CrashLoss.Random);
                After(duration, () => _store.Start(number));
                break;
            case 1 when _store[number] is not null:
                _store.ProcessOf(number).Pause();
                After(duration, _store.ProcessOf(number).Resume);
                break;
            case 2 when number != other:
                _store.Network.Cut(Identities.Dc(number), Identities.Dc(other));
                After(duration, () => _store.Network.Heal(Identities.Dc(number), Identities.Dc(other)));
                break;
            default:
                _store.SetDiskTime(number, Milliseconds(50 + _random.Next(200)));
                After(duration, () => _store.SetDiskTime(number, null));
                break;
        }
    }

    private void After(TimeSpan delay, Action act) => _due.Enqueue(act, Now + delay);

    private void RunFor(TimeSpan span)
    {
        for (var end = Now + span; Now < end; _store.World.RunFor(Step))
        {
            while (_due.TryPeek(out _, out var at) && at <= Now)
            {
                _due.Dequeue()();
            }

            foreach (var actor in _actors.Where(static actor => actor.IsIdle()))
            {
                if (1 + _random.Next(_store.Count) is var number && _store[number] is { Store.NotReadyReason: null } datacenter)
                {
                    actor.Start(_store.ProcessOf(number), datacenter);
                }
            }
        }
    }

    /// <summary>Repeats some work, each time in the process of another datacenter. The store may refuse the work.</summary>
    private sealed class Actor(Func<StoreDatacenter, TimeProvider, Task> work)
    {
        private (VirtualProcess Process, Task Task)? _running;

        public bool IsIdle()
        {
            if (_running?.Task is { IsFaulted: true, Exception.InnerException: not StoreException } failed)
            {
                failed.GetAwaiter().GetResult();
            }

            return _running?.Task.IsCompleted != false;
        }

        public void Start(VirtualProcess process, StoreDatacenter datacenter) => _running = (process, process.Start(() => work(datacenter, process.Time)));

        /// <summary>Forgets the work if its process is about to be killed.</summary>
        public void Abandon(VirtualProcess process) => _running = _running?.Process == process ? null : _running;
    }
}
