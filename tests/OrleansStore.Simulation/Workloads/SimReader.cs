using System.Globalization;
using System.Text;
using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>
/// Counts, in one bucket or in two at a time, and reads what it and others have counted: from replicas nearby, wherever it happens to be. It carries what it
/// has seen from answer to answer, as a token.
/// </summary>
internal sealed class SimReader(SimCluster cluster, int number) : SimUser(cluster)
{
    private const int KeyCount = 6;
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);
    private static readonly StoreKey[] Keys = [.. Enumerable.Range(0, KeyCount).Select(static key => StoreKey.FromText($"{{seen-{key}}}/sum"))];

    private readonly Dictionary<StoreKey, long> _seen = [];
    private string _position = "";
    private ulong _lastMark;

    protected override async Task WorkAsync()
    {
        while (!IsStopped)
        {
            await World.Delay(World.Milliseconds(300));
            if (IsStopped || Cluster.Any() is not { Store: { } store, IsPaused: false })
            {
                continue;
            }

            if (Next(8) == 0)
            {
                // A new session begins.
                _position = "";
                _seen.Clear();
            }

            var timeout = TimeSpan.FromMilliseconds(500 + Next(4_000));
            await (Next(8) switch
            {
                0 or 1 => CountAsync(store, [Keys[Next(KeyCount)]], timeout),
                2 => CountAsync(store, Next(KeyCount) is var first ? [Keys[first], Keys[(first + 1) % KeyCount]] : [], timeout),
                3 => ListAsync(store, DrawBound(), timeout),
                4 => ListAsync(store, bound: null, timeout, isLinearizable: true),
                _ => ReadAsync(store, Keys[Next(KeyCount)], DrawBound(), timeout),
            });
        }
    }

    /// <summary>How old a read may be; null where it need only show what was seen.</summary>
    private TimeSpan? DrawBound() => Next(2) == 0 ? null : TimeSpan.FromMilliseconds(Next(2) == 0 ? 50 + Next(500) : 500 + Next(5_000));

    private RequestContext Context(TimeSpan timeout, TimeSpan? bound)
    {
        var seen = new StorePosition();
        return new RequestContext(timeout, Principal)
        {
            Seen = _position.Length > 0 && StorePosition.TryParse(_position, out seen) ? seen : new StorePosition(), MaxStaleness = bound ?? TimeSpan.Zero,
        };
    }

    private async Task CountAsync(StoreRouter store, StoreKey[] keys, TimeSpan timeout)
    {
        // A mark beside each number, by which the write is recognised.
        var mark = ((ulong)(0xE000 + number) << 32) | ++_lastMark;
        var transaction = new Transaction(
            [], [.. keys.SelectMany(key => new[] { Operation.Put(MarkOf(key), SimMarks.ToValue(mark)), Operation.Increment(key) })]);
        var context = Context(timeout, bound: null);
        var call = store.WriteAsync(transaction, default, context, CancellationToken.None).AsTask();
        if (!await IsAnsweredAsync(call, timeout))
        {
            return;
        }

        var (_, id, result) = await call;
        foreach (var bucket in keys.Select(Cluster.BucketOf).Distinct())
        {
            Cluster.Checks.ObserveAnswer(bucket, id, mark, result with { Revision = Revision.None });
        }

        Cluster.Reached($"count to be seen {result.Status}");
        if (result.Status == WriteStatus.Applied)
        {
            for (var i = 0; i < keys.Length; i++)
            {
                Note(keys[i], result.Steps[(2 * i) + 1].Number!.Value);
            }

            Keep(context);
            await ReadElsewhereAsync(store, other => ListLatestAsync(other, timeout));
        }
    }

    /// <summary>A linearizable list must show every number that any client received before it began.</summary>
    private async Task ListLatestAsync(StoreRouter store, TimeSpan timeout)
    {
        var isDescending = World.Time.Milliseconds % 2 == 0;
        var (begun, scan) = (World.Time, new ScanRequest(NamespaceId.Default, "{seen-"u8.ToArray()) { IsDescending = isDescending });
        var call = store.ScanAsync(scan, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (await IsAnsweredAsync(call, timeout) && await call is { Status: ReadStatus.Found, Next: null } reply && !Cluster.Faults.DriftIsBeyondBound)
        {
            Cluster.Checks.Followers.ObserveRead(store, Keys, begun, "of a list");
            foreach (var key in Keys)
            {
                Cluster.Checks.NearbyReads.ObserveBounded(key, NumberOf(reply.Records.FirstOrDefault(record => record.Key == key)), begun, TimeSpan.Zero);
            }
        }
    }

    private async Task ReadAsync(StoreRouter store, StoreKey key, TimeSpan? bound, TimeSpan timeout)
    {
        var (begun, context) = (World.Time, Context(timeout, bound));
        var call = store.ReadAsync(key, bound is null ? ReadConsistency.Eventual : ReadConsistency.Bounded, context, CancellationToken.None).AsTask();
        if (!await IsAnsweredAsync(call, timeout))
        {
            return;
        }

        var result = (await call).Result;
        Cluster.Reached($"{(bound is null ? "read after what was seen" : "read with a bound")} {result.Status}");
        if (result.Status is ReadStatus.Found or ReadStatus.NotFound)
        {
            Check(key, NumberOf(result.Record), begun, bound);
            Keep(context);
        }
    }

    private async Task ListAsync(StoreRouter store, TimeSpan? bound, TimeSpan timeout, bool isLinearizable = false)
    {
        var (begun, context) = (World.Time, Context(timeout, bound));
        var level = isLinearizable ? ReadConsistency.Linearizable : bound is null ? ReadConsistency.Eventual : ReadConsistency.Bounded;
        var scan = new ScanRequest(NamespaceId.Default, "{seen-"u8.ToArray(), consistency: level);
        var call = store.ScanAsync(scan, context, CancellationToken.None).AsTask();
        if (!await IsAnsweredAsync(call, timeout))
        {
            return;
        }

        var reply = await call;
        Cluster.Reached($"{(bound is null ? "list after what was seen" : "list with a bound")} {reply.Status}");
        if (reply is { Status: ReadStatus.Found, Next: null })
        {
            foreach (var key in Keys)
            {
                Check(key, NumberOf(reply.Records.FirstOrDefault(record => record.Key == key)), begun, bound);
            }

            Keep(context);
        }
    }

    private void Check(StoreKey key, long read, TimeSpan begun, TimeSpan? bound)
    {
        // Where leases do not hold, what a leader says may be old.
        if (!Cluster.Faults.DriftIsBeyondBound)
        {
            Cluster.Checks.NearbyReads.ObserveSeen(key, read, _seen.GetValueOrDefault(key));
            if (bound is { } age)
            {
                // Datacenters count it by clocks that may be slow.
                Cluster.Checks.NearbyReads.ObserveBounded(key, read, begun, age * (1000.0 / (1000 - Cluster.Faults.DriftPerMille)));
            }
        }

        Note(key, read);
    }

    private void Note(StoreKey key, long seen)
    {
        _seen[key] = Math.Max(seen, _seen.GetValueOrDefault(key));
        Cluster.Checks.NearbyReads.ObserveTold(key, seen, World.Time);
    }

    private void Keep(RequestContext context)
    {
        _position = context.Seen!.ToString();
        if (_position.Length == 0 && _seen.Values.Any(static seen => seen > 0))
        {
            Cluster.Checks.Report(new Violation(VerifiedProperty.Sessions, "a session has seen a record, but has no position"));
        }
    }

    private async Task<bool> IsAnsweredAsync(Task call, TimeSpan timeout) =>
        await AnswersWithinAsync(call, timeout + Grace);

    private static StoreKey MarkOf(StoreKey sum) =>
        StoreKey.FromText(Encoding.ASCII.GetString(sum.Bytes.Span).Replace("/sum", "/last", StringComparison.Ordinal));

    private static long NumberOf(StoreRecord? record) => record is null ? 0 : long.Parse(record.Value.Span, CultureInfo.InvariantCulture);
}
