using System.Text;
using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>A client that does one operation after another, at whatever datacenter, and notes what it was told.</summary>
internal sealed class SimClient(SimCluster cluster, SimPace pace, int number) : SimUser(cluster)
{
    /// <summary>Single keys in every bucket, and two groups of keys that share a bucket.</summary>
    public static readonly StoreKey[] Keys =
    [
        StoreKey.FromText("key-18"),
        .. Enumerable.Range(0, 10).Select(key => StoreKey.FromText($"key-{key}")),
        .. GroupNames.SelectMany(group => Enumerable.Range(0, KeysPerGroup).Select(key => StoreKey.FromText($"{{{group}}}/{key}"))),
    ];

    private const int KeysPerGroup = 3;

    private const int ExpiringOneIn = 16;
    private const int BranchingOneIn = 8;
    private const int PastOneIn = 8;
    private const int DeletingOneIn = 64;

    // Clients that ask within so many milliseconds ask for the same time.
    private const long SharedMoment = 2_000;

    // A client waits a little longer than it asked the store to.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);
    private static string[] GroupNames => ["g", "h"];

    private readonly Dictionary<StoreKey, StoreRecord?> _lastSeen = [];
    private readonly Dictionary<StoreKey, Revision> _revisions = [];
    private ulong _lastValue;

    /// <summary>Reads a key through a store, and notes it in the history.</summary>
    public async Task<ReadStatus?> ReadAsync(StoreRouter store, StoreKey key, TimeSpan timeout)
    {
        var begun = World.Time;
        var operation = Cluster.Checks.History.BeginRead(number, key, begun);
        var call = store.ReadAsync(key, ReadConsistency.Linearizable, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (!await IsAnsweredAsync(call, timeout + Grace))
        {
            return null;
        }

        var result = (await call).Result;
        Cluster.Checks.History.EndRead(operation, result, World.Time);
        if (result.Status is ReadStatus.Found or ReadStatus.NotFound)
        {
            _lastSeen[key] = result.Record;
            _revisions[key] = result.Revision;
            Cluster.Checks.Followers.ObserveRead(store, [key], begun);
        }

        Cluster.Reached($"get {result.Status}");
        World.Observe((ulong)result.Status, result.Revision.Value);
        return result.Status;
    }

    /// <summary>Puts a key through a store, and notes it in the history.</summary>
    public async Task<WriteStatus?> PutAsync(StoreRouter store, StoreKey key, TimeSpan timeout)
    {
        var mark = NextMark();
        var transaction = Transaction.Of(Operation.Put(key, SimMarks.ToValue(mark)));
        var operation = Cluster.Checks.History.BeginWrite(number, transaction, World.Time);
        var call = store.WriteAsync(transaction, default, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        return await EndWriteAsync(call, operation, mark, timeout + Grace) is { } reply ? reply.Result.Status : null;
    }

    protected override async Task WorkAsync()
    {
        while (!IsStopped)
        {
            await World.Delay(pace.IsDense ? SimPace.UntilBurst(World.Time) : World.Milliseconds(250));
            if (pace.RestAt(World.Time) is var rest && rest > TimeSpan.Zero)
            {
                await World.Delay(rest);
            }

            if (IsStopped || AnyStore() is not { } store)
            {
                continue;
            }

            var timeout = TimeSpan.FromMilliseconds(500 + Next(4_000));
            if (Next(ExpiringOneIn) == 0)
            {
                await PutExpiringAsync(store, timeout);
            }
            else if (Next(BranchingOneIn) == 0)
            {
                await BranchAsync(store, timeout);
            }
            else if (Next(PastOneIn) == 0)
            {
                await ReadPastAsync(store, timeout);
            }
            else if (Next(DeletingOneIn) == 0)
            {
                await DeletePrefixAsync(store, timeout);
            }
            else
            {
                await ReadOrWriteAsync(store, timeout);
            }
        }
    }

    private StoreKey AnyKey() => pace.IsDense ? Keys[^(1 + Next(KeysPerGroup + 1))] : Keys[Next(Keys.Length)];

    private Task ReadOrWriteAsync(StoreRouter store, TimeSpan timeout) =>
        Next(10) < 4 ? ReadAsync(store, AnyKey(), timeout) : WriteAsync(store, timeout);

    /// <summary>
    /// Puts a record that expires soon, beside one of the keys. The history knows nothing of it: that it goes in time is seen in the replicas.
    /// </summary>
    private async Task PutExpiringAsync(StoreRouter store, TimeSpan timeout)
    {
        var key = StoreKey.FromText($"{{{Encoding.UTF8.GetString(AnyKey().Bytes.Span)}}}/expiring");
        var mark = NextMark();
        var put = Operation.Put(key, SimMarks.ToValue(mark), "text/plain", Expiry.After(TimeSpan.FromMilliseconds(200 + Next(3_000))));
        var call = store.WriteAsync(Transaction.Of(put), default, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (await IsAnsweredAsync(call, timeout + Grace))
        {
            var reply = await call;
            Cluster.Checks.ObserveAnswer(reply.Bucket, reply.RequestId, mark, reply.Result);
            Cluster.Reached($"expiring put {reply.Result.Status}");
        }
    }

    /// <summary>
    /// Performs a transaction with two branches, beside one of the keys. Each branch has a mark of its own, and makes the guard choose the other one the next
    /// time. The history knows nothing of it: what it did is seen in the replicas.
    /// </summary>
    private async Task BranchAsync(StoreRouter store, TimeSpan timeout)
    {
        var place = $"{{{Encoding.UTF8.GetString(AnyKey().Bytes.Span)}}}/branching/";
        var (record, other, count) = (StoreKey.FromText(place + "record"), StoreKey.FromText(place + "other"), StoreKey.FromText(place + "count"));
        var (mark, otherMark) = (NextMark(), NextMark());
        var deletion = Next(2) == 0 ? Operation.Delete(record) : Operation.DeleteRange(KeyRange.OfPrefix(place + "rec"));
        var transaction = new Transaction(
            [Guard.NotExists(record)],
            [Operation.Get(count), Operation.Put(record, SimMarks.ToValue(mark)), Operation.Increment(count)],
            otherwise: [Operation.Get(record), deletion, Operation.Put(other, SimMarks.ToValue(otherMark)), Operation.Increment(count)]);
        Cluster.Checks.ExpectOneOf(mark, otherMark);
        var identity = Next(3) == 0 ? new RequestIdentity(RequestId.ForKey($"client-{number}-{_lastValue}")) : default;
        var call = store.WriteAsync(transaction, identity, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (await IsAnsweredAsync(call, timeout + Grace))
        {
            var reply = await call;
            var (done, left) = reply.Result.Succeeded ? (mark, otherMark) : (otherMark, mark);
            Cluster.Checks.ObserveAnswer(reply.Bucket, reply.RequestId, done, reply.Result);
            if (reply.Result.Status == WriteStatus.Applied)
            {
                Cluster.Checks.ObserveOutcome(reply.Bucket, left, new OutcomeResult(OutcomeStatus.NeverApplied));
            }

            Cluster.Reached($"branching transaction {reply.Result.Status}");
        }
    }

    /// <summary>Reads a key as it was after an earlier revision, or at a time that others ask for, too.</summary>
    private async Task ReadPastAsync(StoreRouter store, TimeSpan timeout)
    {
        var key = AnyKey();
        var known = _revisions.GetValueOrDefault(key);
        var isTime = known.Value == 0 || Next(2) == 0;
        var time = new WallTime(World.UtcNow.ToUnixTimeMilliseconds() / SharedMoment * SharedMoment);
        var revision = new Revision(1 + (ulong)Next((int)Math.Max(known.Value, 1)));
        var range = KeyRange.Of(key);
        var scan = new ScanRequest(key.Namespace, default, range.Start, range.End) { Moment = isTime ? ReadMoment.At(time) : ReadMoment.At(revision) };
        var call = store.ScanAsync(scan, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (!await IsAnsweredAsync(call, timeout + Grace))
        {
            return;
        }

        ScanReply reply;
        try
        {
            reply = await call;
        }
        catch (StoreException refused) when (isTime && refused.Code == ErrorCode.BadRequest)
        {
            // The datacenter's clock is behind that of the client.
            Cluster.Reached("past to come");
            return;
        }

        Cluster.Reached($"past {reply.Status}");
        if (reply.Status != ReadStatus.Found)
        {
            return;
        }

        var content = reply.Records is [var record] ? SimMarks.ContentOf(record.ModifyRevision, record.Value.Span) : 0;
        if (!isTime)
        {
            Cluster.Checks.Past.ObserveRead(Cluster.BucketOf(key), key, revision, content);
        }
        else if (Cluster.Faults.ClocksAgree)
        {
            // A leader whose clock is further behind than the store allows for may give a write a time that was read already.
            Cluster.Checks.Past.ObserveRead(key, time, content);
            Cluster.Reached("list at a recent time", World.UtcNow.ToUnixTimeMilliseconds() - time.UnixMilliseconds < SharedMoment / 4);
        }
    }

    /// <summary>
    /// Removes what branching transactions have left beside a key. The history knows nothing of it: that all replicas do the same is seen in them.
    /// </summary>
    private async Task DeletePrefixAsync(StoreRouter store, TimeSpan timeout)
    {
        var prefix = Encoding.UTF8.GetBytes($"{{{Encoding.UTF8.GetString(AnyKey().Bytes.Span)}}}/branching/");
        var call = store.DeletePrefixAsync(new PrefixDeletion(NamespaceId.Default, prefix), new RequestContext(timeout, Principal), CancellationToken.None)
            .AsTask();
        if (await IsAnsweredAsync(call, timeout + Grace))
        {
            Cluster.Reached($"deletion by prefix {(await call).Status}");
        }
    }

    // Every value has a number of its own, by which it is recognised.
    private ulong NextMark() => ((ulong)(number + 1) << 32) | ++_lastValue;

    private async Task WriteAsync(StoreRouter store, TimeSpan timeout)
    {
        var mark = NextMark();
        var (kind, transaction) = Draw(mark);
        mark = transaction.Operations.Any(operation => operation.Kind == OperationKind.Put) ? mark : 0;

        // Without a key of its own the router gives the request the id of a session.
        var ownKey = Next(3) == 0 ? $"client-{number}-{_lastValue}" : null;
        var operation = Cluster.Checks.History.BeginWrite(number, transaction, World.Time);
        var call = store.WriteAsync(
            transaction,
            ownKey is null ? default : new RequestIdentity(RequestId.ForKey(ownKey)),
            new RequestContext(timeout, Principal),
            CancellationToken.None).AsTask();
        var id = ownKey is null ? RequestId.None : RequestId.ForKey(ownKey);
        var status = WriteStatus.OutcomeUnknown;

        // Who asks for the outcome of a write that is still under way gets an answer that binds it, too.
        var patience = ownKey is not null && Cluster.Faults.Uses(SimFeatures.ImpatientClients) ? World.Milliseconds(100) : timeout + Grace;
        if (await EndWriteAsync(call, operation, mark, patience) is { } reply)
        {
            (id, status) = (reply.RequestId, reply.Result.Status);
        }

        Cluster.Reached($"{kind} {status}");
        if (status == WriteStatus.Applied)
        {
            var key = transaction.Operations[^1].Key;
            Cluster.Checks.Followers.ObserveWrite(store, [key]);
            await ReadElsewhereAsync(store, reader => ReadAsync(reader, key, timeout));
        }
        else if (status == WriteStatus.OutcomeUnknown && id != RequestId.None && Next(2) == 0 && AnyStore() is { } other)
        {
            await AskForOutcomeAsync(other, transaction.Operations[0].Key, id, mark, operation);
        }
    }

    /// <returns>Null where no answer came in time.</returns>
    private async Task<StoreReply<WriteResult>?> EndWriteAsync(Task<StoreReply<WriteResult>> call, int operation, ulong mark, TimeSpan patience)
    {
        if (!await IsAnsweredAsync(call, patience))
        {
            return null;
        }

        var reply = await call;
        Cluster.Checks.ObserveAnswer(reply.Bucket, reply.RequestId, mark, reply.Result);
        if (reply.Result.Status != WriteStatus.OutcomeUnknown)
        {
            Cluster.Checks.History.EndWrite(operation, reply.Result, World.Time);
        }

        World.Observe((ulong)reply.Result.Status, reply.Result.Revision.Value);
        return reply;
    }

    private async Task AskForOutcomeAsync(StoreRouter store, StoreKey key, RequestId id, ulong mark, int operation)
    {
        var timeout = TimeSpan.FromSeconds(5);
        var call = store.GetOutcomeAsync(key, id, firstSent: null, new RequestContext(timeout, Principal), CancellationToken.None).AsTask();
        if (!await IsAnsweredAsync(call, timeout + Grace))
        {
            return;
        }

        var reply = await call;
        Cluster.Reached($"outcome {reply.Result.Status}");
        Cluster.Checks.ObserveOutcome(reply.Bucket, mark, reply.Result);
        var told = reply.Result.Status == OutcomeStatus.NeverApplied ? new WriteResult(WriteStatus.NeverApplied, Revision.None) : reply.Result.Result;
        if (told is not null && reply.Result.Status is OutcomeStatus.Applied or OutcomeStatus.Rejected or OutcomeStatus.NeverApplied)
        {
            Cluster.Checks.History.EndWrite(operation, told!, World.Time);
        }
    }

    /// <summary>Whether an answer comes in time: a process that dies takes it with it.</summary>
    private async Task<bool> IsAnsweredAsync(Task call, TimeSpan patience)
    {
        if (await AnswersWithinAsync(call, patience))
        {
            return true;
        }

        Cluster.Reached("no answer at all");
        return false;
    }

    private (string Kind, Transaction Transaction) Draw(ulong mark)
    {
        var key = AnyKey();
        var put = Operation.Put(key, SimMarks.ToValue(mark), "text/plain");
        switch (Next(10))
        {
            case < 4:
                return ("put", Transaction.Of(put));
            case < 7:
                return ("compare-and-set", Transaction.Of(put, GuardOf(key)));
            case < 8:
                return ("delete", Transaction.Of(Operation.Delete(key)));
            default:
                return ("transaction", DrawTransaction(mark));
        }
    }

    private Guard GuardOf(StoreKey key) => _lastSeen.GetValueOrDefault(key) switch
    {
        null => Guard.NotExists(key),
        { } record when Next(2) == 0 => Guard.ValueEquals(key, record.Value),
        { } record => Guard.RevisionIn(key, record.ModifyRevision),
    };

    private Transaction DrawTransaction(ulong mark)
    {
        var first = Keys.Length - (KeysPerGroup * (1 + Next(GroupNames.Length)));
        var keys = Keys[first..(first + KeysPerGroup)];
        Guard[] guards = Next(2) == 0 ? [] : [GuardOf(keys[Next(KeysPerGroup)])];
        return new Transaction(
            [.. guards],
            [Operation.Put(keys[0], SimMarks.ToValue(mark)), Next(3) == 0 ? Operation.Delete(keys[1]) : Operation.Put(keys[1], SimMarks.ToValue(mark))]);
    }
}
