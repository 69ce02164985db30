using System.Text;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Requests;

namespace OrleansStore.Embedded.Tests.Transactions;

/// <summary>Crosses transactions that the router plans with retries, splits, outcome queries, wrong clocks and feature level 9.</summary>
[Trait("Category", "Simulation")]
public sealed class PlannedStepTests
{
    // N stands for a name of the case's own, D for its document "1", T for its document with a literal key, and Q for its queue.
    private static readonly (string Body, string Result)[] Cases =
    [
        ("'then':[{'patchDocument':{D,'patch':{'n':2}}}]", "Applied True Replaced"),
        ("'then':[{'putDocument':{T,'document':{'n':2}}},{'put':{'key':'N/new','text':''}}]", "Applied True Replaced Created"),
        ("'then':[{'deleteDocument':{T}},{'increment':{'key':'N/count','by':7}}]", "Applied True Deleted Incremented7"),
        ("'then':[{'getDocument':{T}},{'patchDocument':{D,'patch':{}}}]", "Applied True Read Replaced"),
        ("'then':[{'enqueue':{Q,'value':1,'delay':'1h'}}]", "Applied True Created"),
        ("'then':[{'enqueue':{Q,'value':1,'id':'ada'}},{'put':{'key':'N/new','text':''}},{'enqueue':{Q,'value':1,'id':'bob'}}]",
            "Applied True Waiting Created Created"),
        ("'then':[{'increment':{'key':'N/count'}},{'cancelJob':{Q,'id':'ada'}},{'cancelJob':{Q,'id':'bob'}}]", "Applied True Incremented1 Deleted Missing"),
        ("'if':[{D,'exists':false}],'then':[{'enqueue':{Q,'value':1}}],'else':[{'patchDocument':{T,'patch':{}}}]", "Applied False Replaced"),
        ("'if':[{D,'exists':true}],'then':[{'get':{'key':'N/count'}},{'enqueue':{Q,'value':1}}],'else':[{'increment':{'key':'N/count'}}]",
            "Applied True Read Created"),
        ("'then':[{'enqueue':{Q,'value':1}},{'patchDocument':{D,'patch':{},'exists':false}}]", "PreconditionFailed0 True"),
        ("'then':[{'put':{'key':'N/new','text':''}},{'patchDocument':{'collection':'N','id':'2','patch':{}}}]", "NotFound"),
        ("'then':[{'completeJob':{Q,'key':'N/@queue/running/a'}},{'put':{'key':'N/new','text':''}}]", "LockLost"),
    ];

    public static TheoryData<int?> BucketCounts => [4, null];

    [Theory, MemberData(nameof(BucketCounts))]
    public void Repetition_GetsTheFirstResults_AndChangesNothing(int? buckets)
    {
        using var store = new VirtualCluster(new() { BucketCount = buckets });
        var requests = Prepare(store);
        var answers = requests.ConvertAll(request => Send(store, 1, request));
        Assert.Equal(Cases.Select(static each => each.Result), answers.Select(static answer => answer.Split(" |")[0]));
        foreach (var request in requests)
        {
            // The store now has what the first attempt has missed, and lacks what it has found.
            const string Change = "'then':[{'deleteDocument':{D}},{'deleteDocument':{T}},{'putDocument':{'collection':'N','id':'2','document':{}}},"
                + "{'cancelJob':{Q,'id':'ada'}},{'enqueue':{Q,'value':1,'id':'bob'}}]";
            Assert.StartsWith("Applied", Send(store, 2, request with { Body = Change, Id = null }));
        }

        var before = Dump(store);
        Assert.Equal(answers, requests.Select(request => Send(store, 2, request)));
        if (buckets is not null)
        {
            store.Run(1, () => store[1].Splits.SplitAsync("default", 8, false, default));
            store.RunUntil(() => store.Running.All(number => store[number].Splits.Describe("default").Buckets == 8));
            Assert.All(requests.Zip(answers), each => Assert.Contains(Send(store, 3, each.First), new[] { each.Second, "OutcomeUnknown True |" }));
            Assert.Equal(answers[0], Send(store, 3, requests[0]));
        }

        Assert.Equal(before, Dump(store));
        Assert.StartsWith("IdempotencyMismatch", Send(store, 1, requests[0] with { Body = "'then':[{'patchDocument':{D,'patch':{'n':3}}}]" }));
    }

    [Theory, MemberData(nameof(BucketCounts))]
    public void ConcurrentAttempts_GetTheSameResults(int? buckets)
    {
        using var store = new VirtualCluster(new() { BucketCount = buckets });
        foreach (var (request, expected) in Prepare(store).Zip(Cases))
        {
            var attempts = store.Numbers.Select(number => store.Begin(number, () => SendAsync(store, number, request))).ToList();

            Assert.StartsWith(expected.Result, Assert.Single(attempts.Select(attempt => store.Finish(attempt)).Distinct()));
        }
    }

    [Theory, MemberData(nameof(BucketCounts))]
    public void OutcomeQuery_IsRight_AndStopsALateAttempt(int? buckets)
    {
        using var store = new VirtualCluster(new() { BucketCount = buckets });
        foreach (var (request, (_, expected)) in Prepare(store).Zip(Cases))
        {
            var (late, before) = (request with { Id = $"late-{request.Id}" }, Dump(store));
            Assert.Equal(OutcomeStatus.NeverApplied, Query(store, late).Status);
            Assert.DoesNotMatch("^Applied", Send(store, 1, late));
            Assert.Equal(before, Dump(store));

            Send(store, 1, request);

            var outcome = Query(store, request);
            Assert.Equal(expected.StartsWith("Applied", StringComparison.Ordinal) ? OutcomeStatus.Applied : OutcomeStatus.Rejected, outcome.Status);
            Assert.Equal(!expected.Contains("False", StringComparison.Ordinal), outcome.Result!.Succeeded);
        }
    }

    [Fact]
    public void AtFeatureLevel9_AllStepsWork_AndNoneIsAppliedTwice()
    {
        using var store = new VirtualCluster(new() { Program = ProgramRelease.Oldest });
        var requests = Prepare(store).Select((request, i) => request with { Id = CreateTimeBasedKey(i) }).ToList();

        var answers = requests.ConvertAll(request => Send(store, 1, request));

        var expected = Cases.Select(static each => each.Body.Contains("else", StringComparison.Ordinal) ? nameof(ErrorCode.NotUpgraded) : each.Result);
        Assert.Equal(expected, answers.Select(static answer => answer.Split(" |")[0]));
        var before = Dump(store);
        foreach (var (request, answer) in requests.Zip(answers))
        {
            var isApplied = answer.StartsWith("Applied", StringComparison.Ordinal);
            Assert.Matches(isApplied ? "^(Applied|OutcomeUnknown)" : "^(?!Applied)", Send(store, 2, request));
            Assert.Matches(isApplied ? "^(Applied|Expired)" : "^(?!Applied)", $"{Query(store, request).Status}");
        }

        Assert.Equal((answers[0], answers[4]), (Send(store, 3, requests[0]), Send(store, 3, requests[4])));
        Assert.Equal(before, Dump(store));

        string CreateTimeBasedKey(int number) => $"{store.World.UtcNow.ToUnixTimeMilliseconds():x12}-7000-8000-{number:x12}".Insert(8, "-");
    }

    [Fact]
    public void DatacenterWithAWrongClock_EnqueuesByTheTimeOfTheStore()
    {
        using var store = new VirtualCluster();
        store.Kill(3);
        store.Start(3);
        store.ProcessOf(3).Skew = TimeSpan.FromDays(-30);
        store.RunUntil(() => store.Find(3) is not null);

        Assert.StartsWith("Applied", Send(store, 3, new Request("q", Cases[4].Body, Id: null)));

        var job = Assert.Single(store.ListAll(NamespaceId.Default, "default"));
        Assert.InRange((QueueKeys.ToDate(QueueKeys.TimeOf(new QueueKeys("q").Waiting, job.Key)) - store.World.UtcNow).TotalMinutes, 59, 60);
    }

    private static List<Request> Prepare(VirtualCluster store)
    {
        const string Setup = "'then':[{'putDocument':{D,'document':{'n':1}}},{'put':{'key':'N/@doc/a%20b','text':'{}'}},{'enqueue':{Q,'value':0,'id':'ada'}}]";
        List<Request> requests = [.. Cases.Select(static (each, i) => new Request($"c{i}", each.Body, $"id-{i}"))];
        Assert.All(requests, request => Assert.StartsWith("Applied", Send(store, 1, request with { Body = Setup, Id = null })));
        return requests;
    }

    private static List<string> Dump(VirtualCluster store) =>
        [.. store.ListAll(NamespaceId.Default, "default").Select(static record => $"{record.Key} {record.Version} {record.GetText()}").Order()];

    private static OutcomeResult Query(VirtualCluster store, Request request) =>
        store.Execute(3, new GetOutcomeRequest(request.Parse().Operations[0].Key, RequestId.ForKey(request.Id!), firstSent: null)).Result;

    private static string Send(VirtualCluster store, int through, Request request) => store.Run(through, () => SendAsync(store, through, request));

    /// <summary>Returns the status and the outcomes, and after a bar the tokens of the jobs.</summary>
    private static async Task<string> SendAsync(VirtualCluster store, int through, Request request)
    {
        try
        {
            var identity = request.Id is null ? default : new RequestIdentity(RequestId.ForKey(request.Id));
            var result = (await store.ExecuteAsync(through, TransactionRequests.Of(request.Parse(), identity))).Result;
            var outcomes = result.Operations.Select((outcome, i) => $" {outcome}{result.Steps.ElementAtOrDefault(i).Number}");
            var jobs = result.Steps.SelectMany(static step => step.Records).Where(static record => QueueKeys.NameOf(record.Key) is not null);
            return $"{result.Status}{result.FailedGuard} {result.Succeeded}{string.Concat(outcomes)} |{string.Concat(jobs.Select(static job => job.Key))}";
        }
        catch (StoreException error)
        {
            return $"{error.Code}";
        }
    }

    private sealed record Request(string Name, string Body, string? Id)
    {
        public Transaction Parse()
        {
            var json = new StringBuilder($"{{{Body}}}").Replace("{D", "{'collection':'N','id':'1'").Replace("{T", "{'collection':'N','id':'a b'")
                .Replace("{Q", "{'queue':'N'").Replace("'N", $"'{Name}").Replace('\'', '"');
            var reader = new TransactionReader(StoreLimits.MaxValueBytes, ValueText.ParseKey, ValueText.ParseTimeToLive);
            return reader.Read(Encoding.UTF8.GetBytes($"{json}")).Transaction;
        }
    }
}
