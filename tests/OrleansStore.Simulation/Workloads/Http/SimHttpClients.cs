using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Client;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.TestKit.Invariants;
using OrleansStore.Verification;
using OrleansStore.Verification.Linearizability;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Simulation.Workloads.Http;

/// <summary>Runs the clients of <c>ostore verify</c> through the client library and the HTTP front, while watchers follow their changes.</summary>
internal sealed class SimHttpClients : SimUser, IDisposable
{
    private const string Name = "http";
    private const int Clients = 5;

    private readonly VirtualHttp _http;
    private readonly NemesisClock _clock;
    private readonly WorkProgress _progress = new(Clients) { Interval = TimeSpan.FromMilliseconds(100) };
    private readonly KeyFamilies _families = new("run/", keys: 8);
    private readonly List<HttpStore> _stores = [];
    private readonly List<WorkClient> _clients = [];
    private readonly List<Task> _working = [];
    private readonly WatchingClient[] _watchers;
    private readonly CancellationTokenSource _stop = new();

    public SimHttpClients(SimCluster cluster)
        : base(cluster)
    {
        _http = new VirtualHttp(cluster, World.Random.Fork());
        _clock = new NemesisClock(World.Outside.Time);
        _watchers =
        [
            new WatchingClient(cluster.Machines, WatchRequest.ForRange(NamespaceId.Default), 1, Name),
            new WatchingClient(cluster.Machines, WatchRequest.ForRange(NamespaceId.Default, "run/"u8.ToArray()), 2, Name),
            new WatchingClient(cluster.Machines, WatchRequest.ForKey(_families.KeyOf(0)), 3, Name),
        ];
    }

    public override void Prepare()
    {
        Cluster.Machines.PutKeyspace(new KeyspaceWish(Name) { Buckets = Cluster.Grows ? null : 4 });
        foreach (var datacenter in Cluster.All)
        {
            datacenter.Crashed += () => _http.Reset(datacenter.Number);
        }

        Array.ForEach(_watchers, watcher => AwaitWatcher(watcher, () => watcher.Token is not null, "a healthy store cannot be watched"));
    }

    public override void Finish()
    {
        World.RunFor(TimeSpan.FromSeconds(10));
        Require(Task.WaitAll([.. _working], TimeSpan.FromMinutes(2)), VerifiedProperty.Liveness, "a healthy store has not answered a client");
        var healed = _clock.Now;
        ReadAll();
        CheckHistory(healed);
        foreach (var bucket in Cluster.Placement.AllBuckets.Where(bucket => bucket.Keyspace == Cluster.PlacementOf(Name).Keyspace))
        {
            CheckWatches(bucket);
        }

        Array.ForEach(_watchers, static watcher => watcher.Disconnect());
        Cluster.Reached("watch resumed", _watchers.Any(static watcher => watcher.Connections > 1));
        Cluster.Reached("HTTP write repeated", _clients.Exists(static client => client.Repeats > 0));
        foreach (var status in _clients.SelectMany(static client => Enumerable.Range(0, client.Log.Count).Select(index => client.Log[index].Status)))
        {
            Cluster.Reached($"HTTP request {status}");
        }
    }

    public void Dispose()
    {
        _stores.ForEach(static store => store.Dispose());
        _http.Dispose();
        _stop.Dispose();
    }

    protected override async Task WorkAsync()
    {
        // The client library does not return to a scheduler. It stays on the thread of the simulation only if a timer runs it.
        World.After(TimeSpan.Zero, () => _working.AddRange(Enumerable.Range(0, Clients).Select(each => AddClient(DrawOptions(each)).RunAsync(_stop.Token))));
        await Task.WhenAll(RepeatAsync(200, ResumeWatchesAsync), RepeatAsync(6_000, CutOffAsync));

        // A client whose pause is cancelled ends on the thread pool, so the simulation must not await it. Finish lets the last requests end.
        World.After(TimeSpan.Zero, _stop.Cancel);
    }

    private async Task CutOffAsync()
    {
        if (Cluster.IsHostile && Next(2) == 0)
        {
            var number = Cluster.Any().Number;
            Cluster.Reached("HTTP clients cut off");
            _http.Cut(number);
            await World.Delay(World.Milliseconds(3_000));
            _http.Heal(number);
        }
    }

    private Task ResumeWatchesAsync()
    {
        if (Next(12) == 0)
        {
            _watchers[Next(_watchers.Length)].Disconnect();
        }

        Array.ForEach(_watchers, static watcher => watcher.Look());
        return Task.CompletedTask;
    }

    private void AwaitWatcher(WatchingClient watcher, Func<bool> condition, string otherwise)
    {
        for (var end = World.Time + TimeSpan.FromSeconds(20); !condition(); World.RunFor(TimeSpan.FromMilliseconds(100)))
        {
            Require(World.Time < end, VerifiedProperty.Watches, $"{otherwise}; {watcher.Failure}");
            watcher.Look();
        }
    }

    private void CheckWatches(BucketId bucket)
    {
        var (happened, map) = (ReadHistory(bucket), Cluster.PlacementOf(Name));
        foreach (var watcher in _watchers)
        {
            var watched = OfBucket(happened.Select(revision => revision.Within(watcher.Range)));
            var told = watcher.Events.Select(static each => each.Changes);
            AwaitWatcher(
                watcher, () => watched is [] || OfBucket(told).Exists(each => each.Revision == watched[^1].Revision),
                $"a watcher misses the last change of bucket {bucket}");
            WatchChecker.Check(bucket, OfBucket(told), watched, Cluster.Checks.Report);
        }

        // The changes of the bucket's keys have one order, whichever of its ancestors made them.
        List<RevisionChanges> OfBucket(IEnumerable<RevisionChanges?> revisions) =>
        [
            .. revisions.OfType<RevisionChanges>()
                .Select(each => each with { Changes = each.Changes.RemoveAll(change => map.BucketOf(change.Key.Namespace, change.Key.Bytes.Span) != bucket) })
                .Where(static each => !each.Changes.IsEmpty),
        ];
    }

    /// <summary>Returns all changes of a bucket, from the replica that has applied the most.</summary>
    private List<RevisionChanges> ReadHistory(BucketId bucket)
    {
        // A list loads the buckets that have left memory, but one may leave again before the list ends.
        var through = Cluster.Any().Number;
        var list = Cluster.Machines.Begin(through, () => Cluster.Machines.ExecuteAsync(through, new InventoryRequest(NamespaceId.Default), Name));
        BucketView? latest = null;
        Cluster.Machines.RunUntil(() =>
        {
            latest = Cluster.Datacenters.Select(each => each.Silo!.ViewOf(bucket)).Append(latest).MaxBy(static view => view?.Revision);
            return list.IsCompletedSuccessfully;
        });
        List<ChangeEvent> events = [];
        Assert.Equal(HistoryStatus.Available, latest!.ReadHistory(Revision.None, int.MaxValue, events).Status);

        return [.. events.GroupBy(change => change.Revision).Select(
            revision => new RevisionChanges(revision.Key, revision.First().Time, [.. revision.Select(Describe)]))];

        static RecordChange Describe(ChangeEvent change) => new(
            (RecordChangeKind)change.Kind, new StoreKey(change.Record.Namespace, change.Record.Key), change.Revision,
            change.Kind == ChangeKind.Put ? change.Record.ToRecord() : null);
    }

    /// <summary>Draws the options of a client that prefers one datacenter, and uses the others if that one fails.</summary>
    private StoreClientOptions DrawOptions(int client) => new()
    {
        Endpoints = [.. Cluster.Datacenters.Select(each => VirtualHttp.AddressOf(1 + ((client + each.Number) % Cluster.Datacenters.Count)))],
        Timeout = TimeSpan.FromMilliseconds(500 + Next(4_500)),
        AttemptTimeout = TimeSpan.FromMilliseconds(200 + Next(1_800)),
        ConnectTimeout = TimeSpan.FromMilliseconds(100 + Next(900)),
        MaxEndpointRest = TimeSpan.FromSeconds(1),
    };

    private WorkClient AddClient(StoreClientOptions options)
    {
        _stores.Add(new HttpStore(options, _http.CreateHandler(options.ConnectTimeout), World.Random.Fork(), _clock.Provider, NullLogger<HttpStore>.Instance));
        _clients.Add(new WorkClient(_clients.Count, _stores[^1].InKeyspace(Name), _families, "run", World.Random.Fork(), _progress, _clock));
        return _clients[^1];
    }

    /// <summary>Reads every key that was ever used, through every datacenter.</summary>
    private void ReadAll()
    {
        foreach (var reader in Cluster.Datacenters.Select(each => AddClient(new StoreClientOptions { Endpoints = [VirtualHttp.AddressOf(each.Number)] })))
        {
            for (var key = 0; key < _families.Count * KeyFamilies.Size; key++)
            {
                Require(Cluster.Machines.Finish(reader.ReadAsync(key)), VerifiedProperty.Liveness, $"a healthy store does not return {_families.KeyOf(key)}");
            }
        }
    }

    private void CheckHistory(TimeSpan healed)
    {
        var complaints = _clients.SelectMany(static client => client.Contradictions.Concat(client.Refusals)).ToList();
        Require(complaints is [], VerifiedProperty.AtMostOnce, string.Join("; ", complaints));

        var recorded = new RecordedHistory([.. _clients.Select(static client => client.Log)], _families);
        var verdict = new HistoryCheck(recorded, _families, healed).RunAsync().GetAwaiter().GetResult();
        Require(verdict.Linearizability == LinearizabilityVerdict.Linearizable, VerifiedProperty.Linearizability, $"{verdict}");
        Require(verdict.LostWrites.Count == 0, VerifiedProperty.QuorumDurability, string.Join("; ", verdict.LostWrites));

        var map = Cluster.PlacementOf(Name);
        var operations = Enumerable.Range(0, recorded.FamilyCount).SelectMany(recorded.OperationsOf);
        RevisionOrderChecker.Check([.. operations], key => map.BucketOf(key.Namespace, key.Bytes.Span), Cluster.Checks.Report);
    }
}
