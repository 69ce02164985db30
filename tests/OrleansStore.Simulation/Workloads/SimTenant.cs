using System.Globalization;
using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Creates a keyspace, writes numbers in it and reads them through every datacenter, and deletes it; then the next one takes its name.</summary>
/// <remarks>Nobody else writes there, so each key shows the last number that was acknowledged, or one of which nobody knows whether it was written.</remarks>
internal sealed partial class SimTenant(SimCluster cluster) : SimUser(cluster)
{
    private const string Name = "tenant";
    private const int KeyCount = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // What each key may show: first the number that was acknowledged or read last, 0 for no record; then those of which nobody knows.
    private readonly List<long>[] _possible = [.. Enumerable.Range(0, KeyCount).Select(static _ => new List<long>())];
    private long _lastNumber;
    private KeyspaceId _id;
    private readonly SimKeyspaceWatcher _watcher = new(cluster, Name);

    public override void Prepare() => Cluster.Machines.PutKeyspace(new KeyspaceWish(Ledger) { Buckets = 2 });

    protected override Task WorkAsync() => RepeatAsync(2_000, LiveAsync);

    private async Task LiveAsync()
    {
        foreach (var possible in _possible)
        {
            possible.Clear();
            possible.Add(0);
        }

        var spec = new KeyspaceWish(Name) { Buckets = 1 << Next(3) };
        await ChangeUntilAsync(exists: true, async store => await store.PutKeyspaceAsync(spec, CancellationToken.None));
        _id = Cluster.Placement.Topology.FindKeyspace(Name)!.Id;
        Cluster.Reached("keyspace created");
        IStoreService? last = null;
        for (var steps = 10 + Next(40); steps > 0 && !IsStopped; steps--)
        {
            await World.Delay(World.Milliseconds(200));
            await _watcher.EnsureWatchingAsync(_id);
            last = await FindAsync() ?? last;
            if (last is not null)
            {
                await (Next(2) == 0 ? PutAsync(last, Next(KeyCount)) : ReadAsync(last, Next(KeyCount)));
            }
        }

        var spanning = await BeginSpanningAsync();
        await ChangeUntilAsync(exists: false, async store => await store.DeleteKeyspaceAsync(Name, CancellationToken.None));
        Cluster.Reached("keyspace deleted");
        Cluster.Reached("keyspace deleted while a datacenter joins", Cluster.Datacenters.Any(static each => each.IsJoining));
        await CheckSpanningAsync(spanning);
        if (last is not null)
        {
            await CheckGoneAsync(last);
        }

        await _watcher.CheckEndsAsync(_id);
    }

    /// <summary>The keyspace as some datacenter has it; null where that has not heard of it.</summary>
    private async Task<IStoreService?> FindAsync(string name = Name)
    {
        if (Cluster.Any() is not { Store: not null, IsPaused: false } datacenter
            || datacenter.Silo!.Placement.Topology.LastKeyspace.Value < _id.Value)
        {
            return null;
        }

        try
        {
            return await datacenter.CallAsync(store => store.OpenKeyspaceAsync(name, CancellationToken.None));
        }
        catch (StoreException reason) when (reason.IsTransient || reason.Code is ErrorCode.KeyspaceNotFound or ErrorCode.KeyspaceDeleting)
        {
            Cluster.Reached("keyspace not heard of yet");
            return null;
        }
    }

    private async Task PutAsync(IStoreService store, int key)
    {
        var number = ++_lastNumber;
        var put = Operation.Put(KeyOf(key), Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
        var call = store.WriteAsync(Transaction.Of(put), default, new RequestContext(Timeout, Insider), CancellationToken.None).AsTask();
        var status = await IsAnsweredAsync(call) ? (await call).Result.Status : WriteStatus.OutcomeUnknown;
        Cluster.Reached($"put in a keyspace {status}");
        if (status == WriteStatus.Applied)
        {
            _possible[key][0] = number;
        }
        else if (status == WriteStatus.OutcomeUnknown)
        {
            _possible[key].Add(number);
        }
    }

    private async Task ReadAsync(IStoreService store, int key)
    {
        var call = store.ReadAsync(KeyOf(key), ReadConsistency.Linearizable, new RequestContext(Timeout, Insider), CancellationToken.None).AsTask();
        if (!await IsAnsweredAsync(call) || (await call).Result is not { Status: ReadStatus.Found or ReadStatus.NotFound } read
            || Cluster.Faults.DriftIsBeyondBound)
        {
            return;
        }

        var (possible, number) = (_possible[key], read.Record is null ? 0 : long.Parse(read.Record.Value.Span, CultureInfo.InvariantCulture));
        if (!possible.Contains(number))
        {
            Report($"key {key} of a keyspace shows {number}, and can only show {string.Join(" or ", possible)}");
            return;
        }

        // From now on it is the one that was there last; what may still come may come.
        if (number != possible[0])
        {
            possible.Remove(number);
            possible[0] = number;
        }

        Cluster.Reached("read in a keyspace");
    }

    /// <summary>Repeats a change until the latest topology shows it. An older one may refuse it, as does one with a joining datacenter.</summary>
    private async Task ChangeUntilAsync(bool exists, Func<IStoreService, Task> change)
    {
        while (Cluster.Placement.Topology.FindKeyspace(Name) is not null != exists)
        {
            await World.Delay(TimeSpan.FromMilliseconds(50));
            await TryAsync(change, ErrorCode.KeyspaceNotFound, ErrorCode.KeyspaceDeleting, ErrorCode.KeyspaceDiffers, ErrorCode.BadRequest);
        }
    }

    /// <summary>Also whoever has not heard that it was deleted serves nobody.</summary>
    private async Task CheckGoneAsync(IStoreService store)
    {
        var call = store.ReadAsync(KeyOf(0), ReadConsistency.Linearizable, new RequestContext(Timeout, Insider), CancellationToken.None).AsTask();
        if (await IsAnsweredAsync(call) && (await call).Result.Status is ReadStatus.Found or ReadStatus.NotFound && !Cluster.Faults.DriftIsBeyondBound)
        {
            Report("a keyspace that was deleted still answers reads");
        }
    }

    private async Task<bool> IsAnsweredAsync(Task call) => await AnswersWithinAsync(call, Timeout + Grace);

    private static StoreKey KeyOf(int key) => StoreKey.FromText($"number-{key}");

    private void Report(string what) => Cluster.Checks.Report(new Violation(VerifiedProperty.Keyspaces, what));
}
