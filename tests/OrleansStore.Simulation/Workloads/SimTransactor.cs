using System.Globalization;
using System.Text;
using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Moves money between accounts in all buckets, reads all of them at one instant, and changes keys of several buckets on conditions.</summary>
internal sealed class SimTransactor(SimCluster cluster, int number) : SimUser(cluster)
{
    private const int AccountCount = 12;

    // Few, so that transactions get in each other's way and the search for an order stays short.
    private const int SharedKeyCount = 5;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly Dictionary<StoreKey, ReadOnlyMemory<byte>?> _lastSeen = [];
    private ulong _lastMark;

    /// <summary>Reads all accounts and both counters.</summary>
    public static Transaction ReadAll { get; } = new(
        [], [.. Enumerable.Range(0, AccountCount).Select(static account => Operation.Get(Sum(account))), Operation.Get(Counter(0)), Operation.Get(Counter(1))]);

    /// <summary>Reads everything through a store, and has it checked.</summary>
    /// <returns>Null where no answer came in time.</returns>
    public Task<WriteStatus?> ReadAsync(StoreRouter store, TimeSpan timeout) => World.Outside.Start(
        async () =>
        {
            var (counted, lost) = (Cluster.Checks.Transfers.ToldCount, Cluster.Checks.States.LostReplies);
            Cluster.Reached("transaction over sleeping buckets", Cluster.Buckets.Any(IsAsleep));
            var result = (await CallAsync(store, ReadAll, default, timeout))?.Result;
            if (result is { Status: WriteStatus.Applied })
            {
                Cluster.Reached("reply lost during a read of all accounts", Cluster.Checks.States.LostReplies > lost);
                Cluster.Checks.Transfers.ObserveRead(
                    [.. result.Steps.Select(static step => step.Records.IsEmpty ? 0 : long.Parse(step.Records[0].Value.Span, CultureInfo.InvariantCulture))],
                    counted);
            }

            return result?.Status;
        });

    private static StoreKey Sum(int account) => StoreKey.FromText($"{{account-{account}}}/sum");

    private static StoreKey Counter(int counter) => StoreKey.FromText($"{{counter-{counter}}}/sum");

    // Everything that counts puts a mark beside the number, by which it is recognised.
    private static Operation Mark(StoreKey sum, ulong mark) =>
        Operation.Put(StoreKey.FromText(Encoding.ASCII.GetString(sum.Bytes.Span).Replace("/sum", "/last", StringComparison.Ordinal)), SimMarks.ToValue(mark));

    private bool IsAsleep(BucketId bucket) => Cluster.Datacenters.All(each => each.Silo?.IsAwake(bucket) == false);

    private ulong NextMark() => ((ulong)(0xD000 + number) << 32) | ++_lastMark;

    protected override async Task WorkAsync()
    {
        while (!IsStopped)
        {
            await World.Delay(World.Milliseconds(400));
            if (IsStopped || AnyStore() is not { } store)
            {
                continue;
            }

            var timeout = TimeSpan.FromMilliseconds(500 + Next(4_000));
            switch (Next(6))
            {
                case 0:
                    Cluster.Reached($"read of all accounts {await ReadAsync(store, timeout) ?? WriteStatus.OutcomeUnknown}");
                    break;
                case 1 when Next(3) > 0:
                    await BranchAsync(store, timeout);
                    break;
                case 1 or 2:
                    await TransferAsync(store, timeout);
                    break;
                case 3:
                    await CountAsync(store, timeout);
                    break;
                case 4:
                    await ReadSharedAsync(store, StoreKey.FromText($"shared-{Next(SharedKeyCount)}"), timeout);
                    break;
                case 5 when Next(2) == 0:
                    await SwapInOrderAsync(store, timeout);
                    break;
                default:
                    await ChangeSharedAsync(store, timeout);
                    break;
            }
        }
    }

    private async Task TransferAsync(StoreRouter store, TimeSpan timeout)
    {
        var mark = NextMark();
        var status = await WriteAsync(store, new Transaction([], [.. DrawTransfer(mark)]), mark, timeout);
        Cluster.Reached($"transfer {status}");
    }

    private Operation[] DrawTransfer(ulong mark)
    {
        var (from, amount) = (Next(AccountCount), 1 + Next(100));
        var (first, second) = (Sum(from), Sum((from + 1 + Next(AccountCount - 1)) % AccountCount));
        return [Mark(first, mark), Operation.Increment(first, -amount), Mark(second, mark), Operation.Increment(second, amount)];
    }

    /// <summary>Makes one of two transfers, as a switch in another bucket says. Each branch turns the switch, so a repeat must not decide again.</summary>
    private async Task BranchAsync(StoreRouter store, TimeSpan timeout)
    {
        var (prefix, mark, otherMark) = ($"{{switch-{Next(2)}}}/", NextMark(), NextMark());
        var (key, then, otherwise) = (StoreKey.FromText(prefix + "on"), DrawTransfer(mark), DrawTransfer(otherMark));
        var transaction = new Transaction(
            [Guard.NotExists(key)],
            [Operation.Put(key, SimMarks.ToValue(mark)), .. then],
            otherwise: [Operation.DeleteRange(KeyRange.OfPrefix(prefix)), .. otherwise]);
        Cluster.Checks.ExpectOneOf(mark, otherMark);
        var identity = new RequestIdentity(RequestId.ForKey($"transactor-{number}-{_lastMark}"));
        for (var copies = 1 + Next(2); copies > 0; copies--, store = AnyStore() ?? store)
        {
            if (await CallAsync(store, transaction, identity, timeout) is (_, var id, { Status: WriteStatus.Applied } result))
            {
                Cluster.Reached(result.Succeeded ? "first branch over buckets" : "second branch over buckets");
                foreach (var bucket in (result.Succeeded ? then : otherwise).Select(step => Cluster.BucketOf(step.Key)).Distinct())
                {
                    Cluster.Checks.ObserveAnswer(bucket, id, result.Succeeded ? mark : otherMark, result with { Revision = Revision.None });
                }
            }
        }
    }

    /// <summary>Counts in two buckets at a time; everybody wants these two keys.</summary>
    private async Task CountAsync(StoreRouter store, TimeSpan timeout)
    {
        var mark = NextMark();
        Cluster.Checks.Transfers.ObserveBegin();
        var status = await WriteAsync(
            store,
            new Transaction([], [Mark(Counter(0), mark), Operation.Increment(Counter(0)), Mark(Counter(1), mark), Operation.Increment(Counter(1))]),
            mark,
            timeout);
        if (status == WriteStatus.Applied)
        {
            Cluster.Checks.Transfers.ObserveTold();
            await ReadElsewhereAsync(store, other => ReadAsync(other, timeout));
        }

        Cluster.Reached($"wide count {status}");
    }

    /// <summary>Changes two keys if what was seen of others still holds. All of that is one step in a history of its own.</summary>
    private async Task ChangeSharedAsync(StoreRouter store, TimeSpan timeout)
    {
        var first = Next(SharedKeyCount);
        var keys = Enumerable.Range(0, 3).Select(i => StoreKey.FromText($"shared-{(first + i) % SharedKeyCount}")).ToArray();
        var mark = NextMark();
        Guard[] guards = Next(3) == 0
            ? []
            : [.. keys[Next(2)..].Select(key => _lastSeen.GetValueOrDefault(key) is { } value ? Guard.ValueEquals(key, value) : Guard.NotExists(key))];

        // A single write must keep off what others have locked.
        Operation[] operations = Next(3) == 0 ? [Operation.Put(keys[0], SimMarks.ToValue(mark))] : Next(4) switch
        {
            0 => [],
            1 => [Operation.Put(keys[0], SimMarks.ToValue(mark)), Operation.Delete(keys[1])],
            _ => [Operation.Put(keys[0], SimMarks.ToValue(mark)), Operation.Put(keys[1], SimMarks.ToValue(mark))],
        };
        if (guards.Length + operations.Length == 0)
        {
            return;
        }

        var transaction = new Transaction([.. guards], [.. operations]);
        var operation = Cluster.Checks.WideHistory.BeginWrite(number, transaction, World.Time);
        var (status, result) = await WriteForResultAsync(store, transaction, operations.Length == 0 ? 0 : mark, timeout);
        if (result is not null && status != WriteStatus.OutcomeUnknown)
        {
            // Which guard is named that does not hold is not promised: each bucket tries its own.
            Cluster.Checks.WideHistory.EndWrite(operation, result with { Revision = Revision.None, FailedGuard = null }, World.Time);
        }

        Cluster.Reached($"wide transaction {status}");
        await ReadElsewhereAsync(store, other => ReadSharedAsync(other, keys[Next(2)], timeout));
    }

    /// <summary>Replaces a shared value with an ordered transaction, which must respect the locks of transactions over several buckets.</summary>
    private async Task SwapInOrderAsync(StoreRouter store, TimeSpan timeout)
    {
        var key = StoreKey.FromText($"shared-{Next(SharedKeyCount)}");
        var mark = NextMark();
        var swap = new SimOrderedSwap(key, _lastSeen.GetValueOrDefault(key), SimMarks.ToValue(mark));
        var operation = Cluster.Checks.WideHistory.BeginWrite(number, swap.Equivalent, World.Time);
        var (status, result) = await WriteForResultAsync(store, swap.Equivalent, mark, timeout, swap);
        if (result is not null && status != WriteStatus.OutcomeUnknown)
        {
            Cluster.Checks.WideHistory.EndWrite(operation, result with { Revision = Revision.None, FailedGuard = null }, World.Time);
        }

        if (status == WriteStatus.Applied)
        {
            _lastSeen[key] = SimMarks.ToValue(mark);
        }

        Cluster.Reached($"ordered transaction {status}");
    }

    private async Task ReadSharedAsync(StoreRouter store, StoreKey key, TimeSpan timeout)
    {
        var operation = Cluster.Checks.WideHistory.BeginRead(number, key, World.Time);
        var call = store.ReadAsync(key, ReadConsistency.Linearizable, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (await AnswersWithinAsync(call, timeout + Grace)
            && (await call).Result is { Status: ReadStatus.Found or ReadStatus.NotFound } result)
        {
            // Each bucket counts revisions of its own.
            Cluster.Checks.WideHistory.EndRead(
                operation,
                result with { Revision = Revision.None, Record = result.Record is { } record ? record with { ModifyRevision = Revision.None } : null },
                World.Time);
            _lastSeen[key] = result.Record?.Value;
        }
    }

    private async Task<WriteStatus> WriteAsync(StoreRouter store, Transaction transaction, ulong mark, TimeSpan timeout) =>
        (await WriteForResultAsync(store, transaction, mark, timeout)).Status;

    private async Task<(WriteStatus Status, WriteResult? Result)> WriteForResultAsync(
        StoreRouter store, Transaction transaction, ulong mark, TimeSpan timeout, SimOrderedSwap? swap = null)
    {
        // Under a key of the caller's own another router may be given a copy, while the first is still at work.
        var identity = Next(2) == 0 ? new RequestIdentity(RequestId.ForKey($"transactor-{number}-{_lastMark}")) : default;
        var patience = identity == default || Next(2) == 0 ? timeout : TimeSpan.FromMilliseconds(50 + Next(400));
        var reply = await CallAsync(store, transaction, identity, timeout, patience, swap);
        if (reply is not { Result.Status: not WriteStatus.OutcomeUnknown } && identity != default && AnyStore() is { } other)
        {
            if (Next(2) == 0)
            {
                await AskForOutcomeAsync(other, transaction, identity.Id, mark, timeout);
                return (WriteStatus.OutcomeUnknown, null);
            }

            Cluster.Reached("wide transaction sent again");
            reply = await CallAsync(other, transaction, identity, timeout, swap: swap);
            if (reply is { Result.Status: not (WriteStatus.Applied or WriteStatus.NotFound or WriteStatus.PreconditionFailed or WriteStatus.NeverApplied) })
            {
                // That this copy has changed nothing says nothing of the first.
                reply = null;
            }
        }

        if (reply is var (_, id, result))
        {
            foreach (var bucket in transaction.Operations.Select(operation => Cluster.BucketOf(operation.Key)).Distinct())
            {
                Cluster.Checks.ObserveAnswer(bucket, id, mark, result with { Revision = Revision.None });
            }
        }

        return (reply?.Result.Status ?? WriteStatus.OutcomeUnknown, reply?.Result);
    }

    /// <summary>Asks one of the buckets what became of a transaction, which may still be under way. The answer holds for all of them.</summary>
    private async Task AskForOutcomeAsync(StoreRouter store, Transaction transaction, RequestId id, ulong mark, TimeSpan timeout)
    {
        if (transaction.Operations.IsEmpty)
        {
            return;
        }

        var key = transaction.Operations[Next(transaction.Operations.Length)].Key;
        var call = store.GetOutcomeAsync(key, id, firstSent: null, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (await AnswersWithinAsync(call, timeout + Grace))
        {
            var result = (await call).Result;
            Cluster.Reached($"wide outcome {result.Status}");
            foreach (var bucket in transaction.Operations.Select(operation => Cluster.BucketOf(operation.Key)).Distinct())
            {
                Cluster.Checks.ObserveOutcome(
                    bucket, mark, result with { Result = result.Result is { } known ? known with { Revision = Revision.None } : null });
            }
        }
    }

    private async Task<StoreReply<WriteResult>?> CallAsync(
        StoreRouter store, Transaction transaction, RequestIdentity identity, TimeSpan timeout, TimeSpan? patience = null, SimOrderedSwap? swap = null)
    {
        var (begun, context) = (World.Time, new RequestContext(timeout, Principal));
        transaction = World.Time.Milliseconds % 2 == 0 ? transaction.WithoutRevision() : transaction;
        var call = swap?.SendAsync(store, identity, context) ?? store.WriteAsync(transaction, identity, context, CancellationToken.None).AsTask();
        if (!await AnswersWithinAsync(call, (patience ?? timeout) + Grace))
        {
            return null;
        }

        var reply = await call;
        if (reply.Result.Status == WriteStatus.Applied)
        {
            var keys = transaction.Operations.Select(static step => step.Key);
            if (ReferenceEquals(transaction, ReadAll))
            {
                Cluster.Checks.Followers.ObserveRead(store, keys, begun);
            }
            else
            {
                Cluster.Checks.Followers.ObserveWrite(store, keys);
            }
        }

        return reply;
    }
}
