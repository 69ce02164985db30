using OrleansStore.Discovery;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Pipeline;
using Xunit.Abstractions;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>Every kind of request takes the round trips that the manual states, alone and in a crowd, and none is refused.</summary>
[Trait("Category", "Simulation")]
public sealed class CostTableTests(ITestOutputHelper output)
{
    // Timers and queues add a little to whole round trips.
    private const double Tolerance = 0.3;

    // Operators and the store itself make these requests, or a client once a minute, so they have no crowd of callers.
    private const string Administration = """
        Status StopAdvice Version Topology ListKeyspaces KeyspaceUsage BucketStatus EncryptionStatus SiloTopology SiloStopAdvice SplitStatus Endpoints
        FinalizeUpgrade ChangeDatacenter ChangeSilo PutKeyspace DeleteKeyspace AdvanceRevisions BucketSnapshot BucketTransfer RotateDataKey SplitKeyspace
        ListUsers GetUser PutUser ChangeUserRoles DeleteUser ListRoles GetRole PutRole GrantRights RevokeRights DeleteRole Login Logout WhoAmI
        ListCredentials GetCredential CreateCredential DeleteCredential GetAccessMode SetAccessMode AccessStatus ListFrontRecords PutFrontRecord
        BucketTime CheckFiles ListDisks ChangeDisk ListSilos SetVersionRule ListCollections VerifyIndex GroupCount
        """;

    public static TheoryData<string> Sections => [.. Table.Keys];

    public static TheoryData<string> HeavySections => [.. Table.Keys.Where(static section => Table[section].Any(static row => row.IsHeavy))];

    internal static IEnumerable<int> Crowd => Enumerable.Range(0, 24).Select(static caller => 1 + (caller % 3));

    internal static OrderedDictionary<string, CostRow[]> Table => new()
    {
        ["Records"] = RecordCosts.Records,
        ["Transactions"] = RecordCosts.Transactions,
        ["Documents"] = DocumentCosts.Documents,
        ["Jobs"] = JobCosts.Jobs,
        ["Locks and leases"] = CoordinationCosts.Locks,
        ["Services"] = CoordinationCosts.Services,
        ["Files"] = FileCosts.Files,
        ["S3"] = FileCosts.S3,
    };

    [Fact]
    public void EveryRequest_HasARow()
    {
        var declared = Table.Values.SelectMany(static rows => rows).Select(static row => row.Requests).Append(Administration)
            .SelectMany(static names => names.ReplaceLineEndings(" ").Split(' ')).Select(static name => $"{name}Request").ToHashSet();
        declared.SymmetricExceptWith(
            from known in new[] { typeof(StoreRequest<>), typeof(PutFileRequest), typeof(ServiceRegistry) }
            from type in known.Assembly.GetTypes()
            where !type.IsAbstract && IsRequest(type)
            select type.Name.Split('`')[0]);

        Assert.True(declared.Count == 0, $"Add or remove the rows for: {string.Join(", ", declared)}");
    }

    [Theory, MemberData(nameof(Sections)), Trait("Category", "Slow")]
    public void Requests_TakeTheirRoundTrips(string section) => Measure(section, isHeavy: false);

    [Theory, MemberData(nameof(HeavySections)), Trait("Category", "Slow"), Trait("Category", "Long")]
    public void HeavyCrowds_TakeTheirRoundTrips(string section) => Measure(section, isHeavy: true);

    private static bool IsRequest(Type? type) =>
        type is not null && ((type.IsGenericType && type.GetGenericTypeDefinition() == typeof(StoreRequest<>)) || IsRequest(type.BaseType));

    private void Measure(string section, bool isHeavy)
    {
        using var store = new DistantStore();
        List<string> failures = [];
        foreach (var row in Table[section])
        {
            if (row.Prepare is { } prepare)
            {
                store.Run(1, prepare);
            }

            if (!isHeavy)
            {
                Check($"{row.Name}, alone", row.Alone, () => [.. store.Cluster.Numbers.Select(datacenter => store.Run(datacenter, row.Run))]);
            }

            if (row.IsHeavy == isHeavy)
            {
                Check($"{row.Name}, 24 callers", row.Crowd, () => store.Run(Crowd, row.Run));
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));

        void Check(string cell, double limit, Func<double[]> measure)
        {
            var failure = Record.Exception(() =>
            {
                var trips = measure().Order().ToArray();
                var median = trips[trips.Length / 2];
                output.WriteLine($"{cell}: median {median:F1}, slowest {trips[^1]:F1}");
                Assert.True(median <= limit + Tolerance, $"It took {median:F1} round trips instead of {limit}.");
            });
            if (failure is not null)
            {
                failures.Add($"{cell}: {failure.Message}");
            }
        }
    }
}
