using System.Diagnostics;
using System.Text;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;
using OrleansStore.TestKit.Invariants;
using OrleansStore.Verification;
using OrleansStore.Verification.Histories;
using OrleansStore.Verification.Linearizability;
using Xunit.Abstractions;

namespace OrleansStore.Integration.Etcd;

/// <summary>Clients of dotnet-etcd use three endpoints while the processes behind them are killed.</summary>
[Trait("Category", "Slow")]
public sealed class EtcdFailoverTests(ITestOutputHelper output) : IDisposable
{
    private const int Callers = 8;
    private const int WritesBetweenFaults = 100;

    private readonly History _history = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly int _port = FreePorts.Take(ProcessGroup.Size);
    private GrpcChannel[] _endpoints = [];

    [Fact]
    public Task History_IsLinearizable_AndWatchesMissNothing_WhenTheLeaderIsKilledTwice() => RunAsync(kills: 2);

    [Fact, Trait("Category", "Long")]
    public Task History_IsLinearizable_AndWatchesMissNothing_ThroughTenKills() => RunAsync(kills: 10);

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        Array.ForEach(_endpoints, static endpoint => endpoint.Dispose());
    }

    private async Task RunAsync(int kills)
    {
        await using var cluster = await OrleansProcesses.StartAsync(name => $"--buckets 4 --etcd 127.0.0.1:{_port + (name[^1] - '1')}");
        _endpoints = [.. Enumerable.Range(0, ProcessGroup.Size).Select(Connect)];
        var first = await ReadRevisionAsync(0) + 1;
        var clock = Stopwatch.StartNew();
        var callers = Enumerable.Range(0, Callers).Select(number => new EtcdCaller(number, _endpoints, _history, clock)).ToArray();
        var watchers = Enumerable.Range(0, ProcessGroup.Size).Select(number => new EtcdWatcher(number, _endpoints, first)).ToArray();
        using var stopCallers = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        Task[] calling = [.. callers.Select(caller => caller.RunAsync(stopCallers.Token))];
        Task[] watching = [.. watchers.Select(watcher => watcher.RunAsync(_stop.Token))];
        for (var kill = 0; kill < kills; kill++)
        {
            await AwaitWritesAsync();

            // Every third victim is a follower, which forwards the writes of its callers.
            var victim = (await FindLeaderAsync() + (kill % 3 == 2 ? 1 : 0)) % ProcessGroup.Size;
            await cluster[victim].KillAsync();
            await AwaitWritesAsync();
            cluster.Start(victim);
            await cluster[victim].ReadyAsync(1);
            await ReadRevisionAsync(victim);
        }

        await AwaitWritesAsync();
        await stopCallers.CancelAsync();
        await Task.WhenAll(calling);
        var last = await ReadRevisionAsync(0);
        await UntilAsync("the watches have reached the last revision", () => watchers.All(watcher => watcher.Next > last));
        await _stop.CancelAsync();
        await Task.WhenAll(watching);

        CheckHistory();
        CheckEvents(watchers, first, last);
        Assert.InRange(watchers.Sum(static watcher => watcher.Breaks), 1, int.MaxValue);
        output.WriteLine($"{last - first + 1} revisions, {watchers.Sum(static watcher => watcher.Breaks)} broken watches, {clock.Elapsed}");

        Task AwaitWritesAsync()
        {
            var goal = callers.Sum(static caller => caller.Writes) + WritesBetweenFaults;
            return UntilAsync("writes are acknowledged", () => callers.Sum(static caller => caller.Writes) >= goal);
        }

        async Task UntilAsync(string condition, Func<bool> holds)
        {
            await Until.TrueAsync(condition, () => holds() || calling.Concat(watching).Any(static task => task.IsFaulted), seconds: 120);
            await Task.WhenAll(calling.Concat(watching).Where(static task => task.IsFaulted));
        }
    }

    private void CheckHistory()
    {
        var operations = _history.Operations;
        List<Violation> violations = [];
        RevisionOrderChecker.Check(operations, static _ => new BucketId(0), violations.Add);
        var report = LinearizabilityChecker.Check(operations);
        output.WriteLine(string.Join(", ", operations.CountBy(static operation => $"{operation.GetType().Name} {operation.Fate}")));

        Assert.Empty(violations);
        Assert.True(report.Verdict == LinearizabilityVerdict.Linearizable, $"{report.Verdict}: {report.Counterexample}");
    }

    /// <summary>Each write changes one key, so each revision must have exactly one event, and it must be that of the write.</summary>
    private void CheckEvents(EtcdWatcher[] watchers, long first, long last)
    {
        // A write with an unknown outcome can still be applied after the last read.
        var count = (int)(last - first + 1);
        var events = watchers[0].Events.Take(count).ToList();
        Assert.All(watchers, watcher => Assert.Equal(events, watcher.Events.Take(count)));
        Assert.Equal(Enumerable.Range((int)first, count), events.Select(static each => (int)each.Revision));

        var values = events.Select(static each => each.Value).OfType<string>().ToList();
        var written = values.ToHashSet();
        Assert.Equal(values.Count, written.Count);
        foreach (var write in _history.Operations.OfType<WriteOperation>().Where(static write => write.Fate != OperationFate.Unknown))
        {
            var change = write.Transaction.Operations[0];
            var value = change.Kind == OperationKind.Put ? Encoding.UTF8.GetString(change.Value.Span) : null;
            if (write.Result is { Status: WriteStatus.Applied, Revision.Value: var revision })
            {
                Assert.Equal(((long)revision, change.Key.GetText(), value), events[(int)((long)revision - first)]);
            }
            else
            {
                Assert.False(value is not null && written.Contains(value), $"The write of {value} was refused with {write.Result!.Status}, but took effect.");
            }
        }
    }

    private GrpcChannel Connect(int datacenter) => GrpcChannel.ForAddress($"http://127.0.0.1:{_port + datacenter}", new GrpcChannelOptions
    {
        HttpHandler = new SocketsHttpHandler { UseProxy = false },
        DisposeHttpClient = true,
        InitialReconnectBackoff = TimeSpan.FromMilliseconds(100),
        MaxReconnectBackoff = TimeSpan.FromMilliseconds(500),
    });

    private async Task<long> ReadRevisionAsync(int datacenter) => (await RepeatAsync(
        () => new KV.KVClient(_endpoints[datacenter]).RangeAsync(new() { Key = EtcdCaller.Prefix }, deadline: EtcdCaller.Deadline))).Header.Revision;

    private async Task<int> FindLeaderAsync()
    {
        var datacenter = 0;
        await Until.TrueAsync("an endpoint is the leader", async () =>
        {
            datacenter = (datacenter + 1) % ProcessGroup.Size;
            var status = await RepeatAsync(() => new Maintenance.MaintenanceClient(_endpoints[datacenter]).StatusAsync(new(), deadline: EtcdCaller.Deadline));
            return status.Leader == status.Header.MemberId;
        });
        return datacenter;
    }

    private static async Task<T> RepeatAsync<T>(Func<AsyncUnaryCall<T>> call)
        where T : class
    {
        T? response = null;
        await Until.TrueAsync("the endpoint serves", async () =>
        {
            try
            {
                response = await call();
                return true;
            }
            catch (RpcException e) when (EtcdCaller.IsOutage(e))
            {
                return false;
            }
        });
        return response!;
    }
}
