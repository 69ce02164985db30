using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Simulation.Workloads.Operator;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>
/// Writes many records at once in a keyspace of its own, which then rests. Some stay, and are listed in pages. The others end together: by their expiry, with
/// their lease, or by a deletion of their prefix.
/// </summary>
internal sealed class SimBulk(SimCluster cluster) : SimUser(cluster)
{
    private const string Name = "bulk";
    private const string Kept = "kept/";
    private const int PutsPerTransaction = 4;

    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(6);

    private readonly Dictionary<string, byte[]> _kept = [];
    private readonly List<string> _ending = [];
    private int _rounds;

    /// <summary>Stores the first records before the faults, which would prevent most of these writes.</summary>
    public override void Prepare()
    {
        var spec = new KeyspaceWish(Name) { Buckets = Cluster.Grows ? null : 2 };
        Cluster.Machines.PutKeyspace(Cluster.Faults.Uses(SimFeatures.Policies) ? spec with { Policy = new SimPolicies(Cluster).Draw().Policy } : spec);
        var writes = World.Outside.Start(() => Task.WhenAll(Enumerable.Range(8, 16).Select(KeepAsync)));
        Cluster.Checks.Supervise(writes);
        Cluster.Machines.RunUntil(() => writes.IsCompleted);
    }

    public override void Finish()
    {
        var end = World.Time + TimeSpan.FromMinutes(1);
        while (!Cluster.Machines.Finish(World.Outside.Start(async () => await TryCheckKeptAsync() && await HaveAllEndedAsync())))
        {
            Require(World.Time < end, VerifiedProperty.Liveness, $"a healthy store does not list its records, or has not ended {string.Join(", ", _ending)}");
            World.RunFor(TimeSpan.FromSeconds(1));
        }

        var deletion = World.Outside.Start(DeleteKeptAsync);
        Cluster.Checks.Supervise(deletion);
        Cluster.Machines.RunUntil(() => deletion.IsCompleted);
    }

    protected override async Task WorkAsync()
    {
        await WriteEndingAsync($"{{ending-{++_rounds}}}/", isLarge: Cluster.Faults.Uses(SimFeatures.LargeValues));
        await RepeatAsync(10_000, async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 8).Select(KeepAsync));
            await WriteEndingAsync($"{{ending-{++_rounds}}}/", isLarge: false);
            await TryCheckKeptAsync();
        });
    }

    private async Task KeepAsync(int number)
    {
        var (key, value) = ($"{Kept}{number}-{_rounds}", ClusterCalls.RandomBytes(Next(1_000), World.Random.NextUInt64()));
        if (await WriteAsync(Operation.Put(StoreKey.FromText(key), value)) == WriteStatus.Applied)
        {
            _kept.Add(key, value);
        }
    }

    private async Task WriteEndingAsync(string prefix, bool isLarge)
    {
        var (kind, lease) = (Next(3), new LeaseId((UInt128)_rounds));
        var expiry = kind == 0 ? Expiry.At(new WallTime((World.UtcNow + Lifetime).ToUnixTimeMilliseconds())) : default;
        if (kind == 1 && await WriteAsync(Operation.Grant(lease, Lifetime)) != WriteStatus.Applied)
        {
            return;
        }

        var isSettled = true;
        foreach (var numbers in Enumerable.Range(0, isLarge ? 24 : 12).Chunk(PutsPerTransaction))
        {
            var value = ClusterCalls.RandomBytes(isLarge ? 96 << 10 : 200, World.Random.NextUInt64());
            var puts = numbers.Select(
                each => Operation.Put(StoreKey.FromText($"{prefix}{each}"), value, expiry: expiry, owner: kind == 1 ? lease.Owner : null));
            isSettled &= !IsStopped && await WriteAsync([.. puts]) != WriteStatus.OutcomeUnknown;
        }

        // A put of unknown outcome may arrive after the deletion.
        var deletion = new PrefixDeletion(NamespaceId.Default, Encoding.ASCII.GetBytes(prefix));
        if (kind < 2
            || ((await CallAsync((store, context) => store.DeletePrefixAsync(deletion, context, default)))
                is { Status: WriteStatus.Applied, Next: null } && isSettled))
        {
            _ending.Add(prefix);
            Cluster.Reached("large values ended together", isLarge);
        }
    }

    /// <summary>A key that exists throughout a list appears in it exactly once, whichever silos serve the pages.</summary>
    private async Task<bool> TryCheckKeptAsync()
    {
        var expected = _kept.ToList();
        if (await ListAsync(Kept) is not { } listed)
        {
            return false;
        }

        var byKey = listed.ToLookup(static record => record.Key.GetText());
        foreach (var (key, value) in expected.Where(each => byKey[each.Key].ToList() is not [var one] || !one.Value.Span.SequenceEqual(each.Value)))
        {
            Cluster.Checks.Report(
                new Violation(VerifiedProperty.Keyspaces, $"a list has {key} {byKey[key].Count()} times, not once with {value.Length} bytes"));
        }

        Cluster.Reached("list of several pages", listed.Count > 8);
        return true;
    }

    /// <summary>A deletion that expects the right count must not be refused, however many buckets have its keys.</summary>
    private async Task DeleteKeptAsync()
    {
        var deletion = new PrefixDeletion(NamespaceId.Default, Encoding.ASCII.GetBytes(Kept)) { Expected = (await ListAsync(Kept))?.Count };
        if (await CallAsync((store, context) => store.DeletePrefixAsync(deletion, context, default)) is { Status: WriteStatus.PreconditionFailed } refusal)
        {
            Require(refusal.Count != deletion.Expected, VerifiedProperty.Keyspaces, $"a deletion was refused although it expected its {refusal.Count} records");
        }
    }

    private async Task<bool> HaveAllEndedAsync()
    {
        while (_ending.Count > 0 && await ListAsync(_ending[0]) is [])
        {
            _ending.RemoveAt(0);
        }

        return _ending.Count == 0;
    }

    /// <returns>Null if a page failed.</returns>
    private async Task<List<StoreRecord>?> ListAsync(string prefix)
    {
        List<StoreRecord> records = [];
        for (ReadOnlyMemory<byte>? start = ReadOnlyMemory<byte>.Empty; start is not null;)
        {
            var scan = new ScanRequest(NamespaceId.Default, Encoding.ASCII.GetBytes(prefix), start.Value, limit: 8);
            if (await CallAsync((store, context) => store.ScanAsync(scan, context, default)) is not { Status: ReadStatus.Found } page)
            {
                return null;
            }

            records.AddRange(page.Records);
            start = page.Next;
        }

        return records;
    }

    private async Task<WriteStatus> WriteAsync(params Operation[] steps) =>
        (await CallAsync(async (store, context) => (await store.WriteAsync(new Transaction([], [.. steps]), default, context, default)).Result))?.Status
        ?? WriteStatus.OutcomeUnknown;

    /// <returns>Null if the call failed.</returns>
    private async Task<T?> CallAsync<T>(Func<IStoreService, RequestContext, ValueTask<T>> call)
        where T : class
    {
        T? result = null;

        // On a slow disk, with replicas that unload at once, each round of a list loads a candidate and then its voters. Each load can take a second.
        var context = new RequestContext(TimeSpan.FromSeconds(IsStopped ? 15 : 3), Insider);
        return await TryAsync(async store => result = await call(await store.OpenKeyspaceAsync(Name, default), context)) ? result : null;
    }
}
