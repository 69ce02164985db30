using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Requests;
using OrleansStore.Indexes;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Jobs;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Jobs;

/// <summary>Patches a few documents, enqueues and completes jobs, by the steps that a router plans from its reads.</summary>
/// <remarks>Each transaction has a serial. It adds that as a member to a document, counts it, and enqueues it, so all three must agree in the end.</remarks>
internal sealed class SimSteps(SimCluster cluster) : SimUser(cluster)
{
    private const string Keyspace = "steps";
    private const int MaxSerials = 300;

    private static readonly byte[] Collection = "tickets"u8.ToArray();
    private static readonly QueueKeys Queue = new("timers");

    // One id has a single key, one has its escaped key, and one its literal key.
    private static readonly string[] Stored = ["plain", "two%20keys", "left literal"];

    private readonly SortedSet<int> _acknowledged = [];
    private readonly SortedSet<int> _rejected = [];
    private int _serials;

    private bool RemembersIds => !Cluster.Faults.Uses(SimFeatures.ShortRetention) && !Cluster.Faults.ClocksAreWrong;

    public override void Prepare()
    {
        Cluster.Machines.PutKeyspace(new KeyspaceWish(Keyspace) { Buckets = Cluster.Grows ? null : 4 });
        var puts = new Transaction([], [.. Stored.Select(static suffix => Operation.Put(KeyOf(suffix), "{}"u8.ToArray()))]);
        Await("store documents", async () => (await CallAsync(() => new CommitRequest(puts, default))).Result is { Status: WriteStatus.Applied } ? puts : null);
    }

    public override void Finish()
    {
        var records = Await("list its records", ScanAsync);
        var documents = records.FindAll(static record => !CollectionName.OfDocument(record.Key).IsEmpty);
        Require(documents.Count == Stored.Length, VerifiedProperty.Jobs, $"{Stored.Length} ids have {documents.Count} documents");
        var members = documents.SelectMany(static record => JsonElement.Parse(record.Value.Span).EnumerateObject()).Select(static each => each.Name).ToList();
        var jobs = records.Where(static record => Queue.StateOf(record.Key) is not null)
            .Select(static record => JobRecord.TryParse(record.Value.Span)!.Value.GetInt32()).ToList();
        for (var serial = 1; serial <= _serials; serial++)
        {
            var (commits, patches) = (CountOf("count"), members.Count(name => name == $"{serial}"));
            var outcomes = jobs.Count(each => each == serial) + CountOf("done");
            Require(
                commits == patches && commits == outcomes
                && commits <= (_rejected.Contains(serial) ? 0 : 1) && commits >= (_acknowledged.Contains(serial) ? 1 : 0),
                VerifiedProperty.Jobs,
                $"the transaction {serial} has {commits} commits, {patches} patches and {outcomes} jobs, "
                + $"and was {(_acknowledged.Contains(serial) ? "acknowledged" : _rejected.Contains(serial) ? "rejected" : "not answered")}");

            int CountOf(string kind) =>
                records.Find(record => record.Key.GetText() == $"{kind}/{serial}") is { } found ? int.Parse(found.GetText(), CultureInfo.InvariantCulture) : 0;
        }

        Cluster.Reached("steps audited");
    }

    protected override Task WorkAsync() =>
        Task.WhenAll(RepeatAsync(300, PatchAsync), RepeatAsync(300, PatchAsync), RepeatAsync(500, PatchAsync), RepeatAsync(600, CompleteAsync));

    private static StoreKey KeyOf(string suffix) => CollectionName.DocumentOf(Collection, Encoding.UTF8.GetBytes(suffix));

    private async Task PatchAsync()
    {
        if (_serials == MaxSerials)
        {
            return;
        }

        var serial = ++_serials;

        // This holds as soon as the previous transaction has committed, so the attempts of one request can see it fail and hold.
        Guard[] guards = Next(2) == 0 ? [Guard.Exists(StoreKey.FromText($"count/{serial - 1}"))] : [];
        var transaction = new Transaction([.. guards], [.. Steps()], guards.Length > 0 && Next(2) == 0 ? [.. Steps()] : default);
        var answers = await CommitTwiceAsync(transaction, $"patch-{serial}");
        Require(answers.Distinct().Count() <= 1, VerifiedProperty.Jobs, $"the transaction {serial} got {string.Join(" and ", answers)}");
        Cluster.Reached("planned steps sent twice", answers.Count == 2);
        _ = answers is [var answer, ..] && (answer.Status == WriteStatus.Applied ? _acknowledged : _rejected).Add(serial);

        Operation[] Steps()
        {
            var document = DocumentIds.KeyOf(Collection, DocumentIds.Decode(Stored[Next(Stored.Length)]));
            Operation[] steps =
            [
                Operation.Patch(document, Encoding.UTF8.GetBytes($$"""{"{{serial}}":true}""")),
                new JobStep(QueueAction.Enqueue, Next(2) == 0 ? $"{serial}" : null, Value: JsonSerializer.SerializeToElement(serial)).ToOperation(Queue, 0),
                Operation.Increment(StoreKey.FromText($"count/{serial}")),
            ];
            var first = Next(steps.Length);
            return [.. steps[first..], .. steps[..first]];
        }
    }

    private async Task CompleteAsync()
    {
        var claim = new QueueCall(QueueAction.Claim, Queue.Name, new ClaimBody(Limit: 3, Visibility: TimeSpan.FromSeconds(1), RetryDelay: TimeSpan.Zero));
        var answer = (ClaimAnswer?)await CallAsync(() => QueueRequests.Of(claim, default));
        await Task.WhenAll((answer?.Jobs ?? []).Select(async job =>
        {
            await World.Delay(World.Milliseconds(Next(4) == 0 ? 2_000 : 100));
            var completion = new JobStep(QueueAction.Complete, Key: job.Key).ToOperation(Queue, 0);
            await CommitTwiceAsync(new([], [completion, Operation.Increment(StoreKey.FromText($"done/{job.Value}"))]), $"done-{job.Value}-{job.Attempt}");
        }));
    }

    /// <summary>Commits a transaction, often a second time under the same id. Returns the definite answers.</summary>
    private async Task<List<(WriteStatus Status, bool Succeeded)>> CommitTwiceAsync(Transaction transaction, string key)
    {
        var identity = RemembersIds && Next(4) > 0 ? new RequestIdentity(RequestId.ForKey(key)) : default;
        var first = CallAsync(() => TransactionRequests.Of(transaction, identity));
        await (identity == default || Next(2) == 0 ? first : World.Delay(World.Milliseconds(300)));
        var second = identity == default ? default : await CallAsync(() => TransactionRequests.Of(transaction, identity));
        return [.. new[] { (await first).Result, second.Result }.Where(static result => result?.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed)
            .Select(static result => (result.Status, result.Succeeded))];
    }

    /// <summary>Makes a request in a random datacenter. Returns the default value if it gets no result.</summary>
    private async Task<T?> CallAsync<T>(Func<StoreRequest<T>> request)
    {
        var (result, context) = (default(T), new RequestContext(TimeSpan.FromMilliseconds(500 + Next(4_000)), Insider));
        await TryAsync(
            async store => result = await (await store.OpenKeyspaceAsync(Keyspace, default)).ExecuteAsync(request(), context, default), ErrorCode.LockLost);
        return result;
    }

    private async Task<List<StoreRecord>?> ScanAsync()
    {
        List<StoreRecord> records = [];
        for (ReadOnlyMemory<byte>? next = ReadOnlyMemory<byte>.Empty; next is { } start;)
        {
            var scan = new ScanRequest(NamespaceId.Default, default, start, limit: ScanRequest.MaxLimit);
            if (await CallAsync(() => new ScanPageRequest(scan)) is not { Status: ReadStatus.Found } page)
            {
                return null;
            }

            records.AddRange(page.Records);
            next = page.Next;
        }

        return records;
    }
}
