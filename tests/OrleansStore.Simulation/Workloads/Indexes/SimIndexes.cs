using System.Text.Json;
using OrleansStore.Embedded.Testing;
using OrleansStore.Indexes;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Collections;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Simulation.Workloads.Operator;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Indexes;

/// <summary>Lets documents contend for a few unique values, and queries them, while indexes are added, rebuilt and dropped.</summary>
internal sealed class SimIndexes(SimCluster cluster) : SimUser(cluster)
{
    private const int Contenders = 8;
    private const int Addresses = 5;
    private const int Unchanged = 7;
    private const int MaxSerialIndexes = 6;

    private int _serials;
    private int _serialIndexes;
    private int _passingIndexes;
    private IndexDefinition? _passing;

    private RequestContext Context => new(TimeSpan.FromMilliseconds(500 + Next(4_000)), Insider);

    public override void Prepare()
    {
        var spec = new KeyspaceWish(SimDocument.Keyspace) { Buckets = Cluster.Grows ? null : 4 };
        Cluster.Machines.PutKeyspace(Cluster.Faults.Uses(SimFeatures.Policies) ? spec with { Policy = new SimPolicies(Cluster).Draw().Policy } : spec);
        var documents = Enumerable.Range(0, Unchanged).Select(i => new SimDocument($"fixed{i}", NextSerial(), "fixed", ["a", "b"]).PutAs($"fixed{i}"));
        var write = new Transaction([], [.. documents]);
        var change = new CollectionChange
        {
            Creates = true,
            Declare =
            [
                SimDocument.IndexOf("email", isUnique: true, nameof(SimDocument.Email)),
                SimDocument.IndexOf("tag", isUnique: false, nameof(SimDocument.Tags), IndexMember.Elements),
            ],
        };
        Await("store its first documents", async () => (await CallAsync(new CommitRequest(write, default))).Result?.Status == WriteStatus.Applied);
        Await("build its first indexes", async () => await CallAsync(new CollectionRequest(SimDocument.Collection, change)) is { IsSettled: true });
    }

    public override void Finish()
    {
        var last = _passing is null ? new CollectionChange() : DropOf(_passing);
        Await("finish its builds", async () => await CallAsync(new CollectionRequest(SimDocument.Collection, last)) is { IsSettled: true });

        // The last documents with a time to live must expire, and every replica must have heard of it.
        World.RunFor(TimeSpan.FromSeconds(3));
        foreach (var datacenter in Cluster.Datacenters)
        {
            var (audit, end) = (new IndexAudit(Cluster.Machines, datacenter.Number, ReadConsistency.Eventual), World.Time + TimeSpan.FromSeconds(90));
            while (FindDifference(audit) is { } difference)
            {
                Require(World.Time < end, VerifiedProperty.Indexes, $"in the quiet dc{datacenter.Number}, {difference}");
                World.RunFor(TimeSpan.FromSeconds(2));
            }
        }

        Cluster.Reached("indexes audited");
    }

    /// <summary>Checks a store that a backup has just been restored into. Its builds show whether the backup had two holders of a value.</summary>
    public static void CheckRestored(VirtualCluster restored)
    {
        var audit = new IndexAudit(restored, through: 1, ReadConsistency.Linearizable);
        var status = restored.Execute(1, new CollectionRequest(SimDocument.Collection, new()), SimDocument.Keyspace);
        Require(status.Indexes.All(static index => index.Phase is IndexPhase.Ready or IndexPhase.Dropped), VerifiedProperty.Indexes,
            "a restored index is not ready");
        for (var end = restored.Now + TimeSpan.FromMinutes(1); audit.FindDifference() is { } difference; restored.World.RunFor(TimeSpan.FromSeconds(6)))
        {
            Require(restored.Now < end, VerifiedProperty.Indexes, $"in a restored store, {difference}");
        }
    }

    protected override Task WorkAsync() => Task.WhenAll(
    [
        .. Enumerable.Range(0, Cluster.Faults.IsLong ? 4 : 3).Select(_ => RepeatAsync(300, ContendAsync)),
        RepeatAsync(200, AddPairAsync), RepeatAsync(600, ReadAllAsync), RepeatAsync(900, PageAsync), RepeatAsync(2_500, ChangeSchemaAsync),
    ]);

    private static string? FindDifference(IndexAudit audit)
    {
        try
        {
            return audit.FindDifference();
        }
        catch (StoreException failure) when (failure.IsTransient)
        {
            return failure.Message;
        }
    }

    private static IndexQuery Equal(string index, params string[] values) =>
        new(index) { Equal = [[.. values.Select(static value => JsonSerializer.SerializeToElement(value))]] };

    // The declaration is repeated, because its outcome may be unknown.
    private static CollectionChange DropOf(IndexDefinition index) => new() { Declare = [index], Drop = index.Name };

    private string NextSerial() => $"s{++_serials}";

    private string AnyId() => $"c{Next(Contenders)}";

    private string AnyAddress() => $"{(Next(2) == 0 ? "mail" : "MAIL")}{Next(Addresses)}";

    private SimDocument Draw(string? email) => new(email, NextSerial(), $"team{Next(2)}", [.. Enumerable.Range(0, Next(3)).Select(_ => $"t{Next(3)}")]);

    private void Await(string what, Func<Task<bool>> attempt)
    {
        for (var end = World.Time + TimeSpan.FromSeconds(90); !Cluster.Machines.Finish(World.Outside.Start(attempt)); World.RunFor(TimeSpan.FromSeconds(0.3)))
        {
            Require(World.Time < end, VerifiedProperty.Liveness, $"a healthy store does not {what}");
        }
    }

    /// <summary>Makes a request in a random datacenter. Returns the default value if it gets no result.</summary>
    private async Task<T?> CallAsync<T>(StoreRequest<T> request)
    {
        var (result, context) = (default(T), Context);
        await TryAsync(
            async store => result = await (await store.OpenKeyspaceAsync(SimDocument.Keyspace, default)).ExecuteAsync(request, context, default),
            ErrorCode.NotUpgraded);
        return result;
    }

    private Task<IndexPage?> QueryAsync(IndexQuery query) => CallAsync(new QueryIndexRequest(SimDocument.Collection, query));

    private async Task ContendAsync()
    {
        var (id, other, address) = (AnyId(), AnyId(), AnyAddress());
        var expiry = Next(6) == 0 && !Cluster.Faults.ClocksAreWrong ? Expiry.After(TimeSpan.FromSeconds(1)) : default;
        var transaction = (id == other ? 0 : Next(6)) switch
        {
            0 or 1 => Transaction.Of(Draw(address).PutAs(id, expiry)),
            2 => Transaction.Of(Next(2) == 0 ? Operation.Delete(SimDocument.KeyOf(id)) : Draw(email: null).PutAs(id)),
            3 => new Transaction(
                [Guard.Exists(SimDocument.KeyOf(other))], [Draw(address).PutAs(id), Draw(AnyAddress()).PutAs(other)], [Draw(address).PutAs(id)]),
            4 => await PlanSwapAsync(id, other),
            _ => await QueryAsync(Equal("email", address) with { IsGuarded = true }) is { Documents: [], Guard: { } absent }
                ? Transaction.Of(Draw(address).PutAs(id), absent)
                : null,
        };
        if (transaction is not null && await WriteAsync(transaction) is { } result)
        {
            Cluster.Reached($"document {result.Status}");
            Cluster.Reached("unique values swapped", result.Status == WriteStatus.Applied && transaction.Guards.Length == 2);
            Cluster.Reached("absent value inserted", result.Status == WriteStatus.Applied && transaction.ComparesIndexes);
        }
    }

    /// <summary>Exchanges the addresses of two documents, if they stay unchanged until then.</summary>
    private async Task<Transaction?> PlanSwapAsync(string id, string other)
    {
        var read = new Transaction([], [Operation.Get(SimDocument.KeyOf(id)), Operation.Get(SimDocument.KeyOf(other))]);
        return (await CallAsync(new CommitRequest(read, default))).Result is { Steps: [{ Records: [var first] }, { Records: [var second] }] }
            ? new Transaction(
                [Guard.ValueEquals(first.Key, first.Value), Guard.ValueEquals(second.Key, second.Value)],
                [Draw(SimDocument.Of(second).Email).PutAs(id), Draw(SimDocument.Of(first).Email).PutAs(other)])
            : null;
    }

    /// <summary>Sends a write, often twice under one id. Returns its final result; null if none is known.</summary>
    private async Task<WriteResult?> WriteAsync(Transaction transaction)
    {
        var identity = Next(2) == 0 && !Cluster.Faults.Uses(SimFeatures.ShortRetention) ? new RequestIdentity(RequestId.ForKey(NextSerial())) : default;
        var first = CallAsync(new CommitRequest(transaction, identity));
        await (identity == default || Next(2) == 0 ? first : World.Delay(World.Milliseconds(50)));
        var second = identity == default ? default : await CallAsync(new CommitRequest(transaction, identity));
        var results = ((WriteResult?[])[(await first).Result, second.Result]).OfType<WriteResult>().ToList();
        var final = results.FindAll(static result =>
            result.Status is WriteStatus.Applied or WriteStatus.NotFound or WriteStatus.PreconditionFailed or WriteStatus.DuplicateValue);

        // Each bucket of a transaction may find another reason to refuse it.
        var isWrong = results.Exists(static each => each.Status is WriteStatus.IdempotencyMismatch or WriteStatus.InvalidDocument or WriteStatus.ClaimsNeeded)
            || final.DistinctBy(static result => result.Status == WriteStatus.Applied ? result.Succeeded : default(bool?)).Count() > 1
            || (transaction.Guards.Length == 2 && final.Exists(static result => result.Status == WriteStatus.DuplicateValue) && !transaction.HasOtherwise
                && await AreUnchangedAsync(transaction));
        Require(!isWrong, VerifiedProperty.Indexes, $"the write {identity.Id} of {transaction.Operations[0].Key} got {string.Join(" and ", results)}");
        Cluster.Reached("document sent twice", final.Count == 2);
        return final.FirstOrDefault();
    }

    // Every write has a new serial, so documents that still have their values have had them throughout.
    private async Task<bool> AreUnchangedAsync(Transaction swap) =>
        (await CallAsync(new CommitRequest(new Transaction(swap.Guards, []), default))).Result?.Status == WriteStatus.Applied;

    /// <summary>Writes two documents that never change again, usually to two buckets. Once that is acknowledged, queries must find them.</summary>
    private async Task AddPairAsync()
    {
        var (tag, ids) = (NextSerial(), (string[])[NextSerial(), NextSerial()]);
        var transaction = new Transaction([], [.. ids.Select(id => new SimDocument($"only-{id}", id, "pair", [tag]).PutAs(id))]);
        if (_serials < 600 && await WriteAsync(transaction) is { } result)
        {
            Require(result.Status == WriteStatus.Applied, VerifiedProperty.Indexes, $"documents with new values got {result.Status}");
            var (query, expected) = Next(2) == 0 ? (Equal("tag", tag), ids) : (Equal("email", $"ONLY-{ids[0]}"), ids[..1]);
            var found = (await QueryAsync(query))?.Documents.Select(static record => record.Key).Order();
            var isRight = found?.SequenceEqual(expected.Select(SimDocument.KeyOf).Order()) != false || Cluster.Faults.DriftIsBeyondBound;
            Require(isRight, VerifiedProperty.Indexes, $"the index {query.Index} lacks the acknowledged {ids[0]}");
            Cluster.Reached("write found by a query", found is not null);
        }
    }

    private async Task ReadAllAsync()
    {
        var read = new Transaction([], [.. Enumerable.Range(0, Contenders).Select(static i => Operation.Get(SimDocument.KeyOf($"c{i}")))]);
        if ((await CallAsync(new CommitRequest(read, default))).Result is { Status: WriteStatus.Applied } result && !Cluster.Faults.DriftIsBeyondBound)
        {
            var duplicate = SimDocument.FindDuplicate(result.Steps.SelectMany(static step => step.Records));
            Require(duplicate is null, VerifiedProperty.Indexes, $"at one instant, {duplicate}");
        }
    }

    /// <summary>Pages through changing documents, among which some never change and have two entries each.</summary>
    private async Task PageAsync()
    {
        var (query, found) = (Equal("tag", "a", "b", "t1") with { Limit = 1 + Next(4), IsDescending = Next(2) == 0 }, new List<StoreRecord>());
        do
        {
            if (await QueryAsync(query) is not { } page)
            {
                return;
            }

            found.AddRange(page.Documents);
            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        var unchanged = found.Select(SimDocument.Of).Where(static document => document.Team == "fixed").Select(static document => document.Serial).ToList();
        var isRight = unchanged.Count == Unchanged && unchanged.Distinct().Count() == Unchanged
            && found.TrueForAll(static record => SimDocument.Of(record).Tags.Intersect(["a", "b", "t1"]).Any());
        Require(isRight, VerifiedProperty.Indexes, $"the pages of a query had {string.Join(", ", found.Select(static record => record.Key))}");
        Cluster.Reached("query of several pages");
    }

    private async Task ChangeSchemaAsync()
    {
        var change = Next(5) switch
        {
            0 when _passing is { } index => DropOf(index),
            0 => new() { Declare = [_passing = SimDocument.IndexOf($"team{++_passingIndexes}", isUnique: false, nameof(SimDocument.Team))] },
            1 => new() { Rebuild = Next(2) == 0 ? "email" : "tag" },
            _ when _serialIndexes < MaxSerialIndexes =>
                new() { Declare = [SimDocument.IndexOf($"serial{++_serialIndexes}", isUnique: true, nameof(SimDocument.Serial))] },
            _ => new CollectionChange(),
        };
        var status = await CallAsync(new CollectionRequest(SimDocument.Collection, change));
        _passing = status is not null && change.Drop is not null ? null : _passing;
        foreach (var index in status?.Indexes ?? [])
        {
            Require(index.Phase != IndexPhase.Failed, VerifiedProperty.Indexes, $"{index.Definition.Name} has failed: {index.Problems.FirstOrDefault()}");
            Cluster.Reached($"index {index.Phase}");
        }
    }
}
