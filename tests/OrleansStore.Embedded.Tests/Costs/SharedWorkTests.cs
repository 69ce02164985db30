using System.Text.Json;
using System.Xml.Linq;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.Writes;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Deletions;
using Xunit.Abstractions;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>Requests that share a write, a query or a round give each caller and each key the result that it would have had alone.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class SharedWorkTests(ITestOutputHelper output) : IDisposable
{
    private readonly DistantStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(3, 0)]
    [InlineData(24, 0)]
    [InlineData(24, 4000)]
    public void Appends_AreEachAppliedOnce_AndNoDatacenterStarves(int callers, int firstBytes)
    {
        _store.Cluster.Put(1, "log", new byte[firstBytes]);
        var (end, next) = (_store.Cluster.Now + (60 * DistantStore.RoundTrip), 0);
        List<(int Datacenter, int Number, StoreFileInfo File)> appends = [];
        _store.Run(CostTableTests.Crowd.Take(callers), async caller =>
        {
            await caller.StartAsync();
            while (_store.Cluster.Now < end)
            {
                var number = ++next;
                appends.Add((caller.Datacenter, number, (await caller.ExecuteAsync(FileCosts.AppendOf("log", BitConverter.GetBytes(number)))).File));
            }
        });

        var bytes = _store.Cluster.Read(1, "log")!;
        var shares = appends.CountBy(static append => append.Datacenter).ToList();
        output.WriteLine(string.Join(' ', shares));
        Assert.Equal(firstBytes + (appends.Count * sizeof(int)), bytes.Length);
        Assert.All(appends, append => Assert.Equal(append.Number, BitConverter.ToInt32(bytes, (int)append.File.Size - sizeof(int))));
        Assert.Distinct(appends.Select(static append => append.File.Revision));
        Assert.All(shares, share => Assert.InRange(share.Value, Math.Max(callers, appends.Count * 15 / 100), appends.Count));
    }

    [Fact]
    public void OneHost_Registers24Services_AndOnlyOneCallerRemovesAnInstance()
    {
        var first = "";
        _store.Run(1, caller => CoordinationCosts.RegisterAsync(caller, first = caller.Name));
        foreach (var datacenter in _store.Cluster.Numbers)
        {
            var trips = _store.Run(Enumerable.Repeat(datacenter, 24), caller => CoordinationCosts.MeasureRegistrationAsync(caller, first));
            output.WriteLine($"slowest {trips.Max():F1}");
            Assert.InRange(trips.Max(), 1, 8);
        }

        List<bool> results = [];
        _store.Run(CostTableTests.Crowd, async caller =>
            results.Add(await CoordinationCosts.EditAsync(caller, first, state => NodeEdits.RemoveInstance(state, first))));

        Assert.Single(results, true);
        _store.Run(2, async caller =>
        {
            var node = await caller.Fronts.View.ReadNodeAsync(first, CoordinationCosts.DeadlineOf(caller), CancellationToken.None);
            Assert.Equal((72, 72), (node.Instances.Count, node.Heartbeats.Count));

            // The sessions of a check must end even if it is critical for only a moment.
            var (batch, check) = (new EditBatch(first, node), node.Checks.Keys.First());
            var edit = new PendingEdit(static state => new(state), [], CoordinationCosts.DeadlineOf(caller), 1);
            Assert.True(batch.TryAdd(edit, NodeEdits.SetStatus(node, check, CheckStatus.Critical, "")!));
            Assert.False(batch.TryAdd(edit, NodeEdits.SetStatus(batch.After, check, CheckStatus.Passing, "")!));
        });
    }

    [Fact]
    public void BatchGet_SkipsValuesThatDoNotFit_EvenIfItsSampleMissedThem() => _store.Run(2, async caller =>
    {
        await caller.FillAsync("{large}", 3, new string('x', 900_000));
        var keys = Enumerable.Range(0, 100).Reverse().Select(static i => $"{{large}}/{i}");

        var answer = await caller.Fronts.PostAsync("/v1/batch/get", JsonSerializer.Serialize(new { keys }));

        Assert.Equal((97, 1, 2), (answer.AsSpan().Count("not-found"), answer.AsSpan().Count("{large}"), answer.AsSpan().Count("skipped")));
    });

    [Fact]
    public void DeleteObjects_ReportsEachKey_AndNamesItsMarkers() => _store.Run(2, async caller =>
    {
        await FileCosts.CreateBucketsAsync(caller);
        await caller.Fronts.SendS3Async("PUT", "/versions/k7", "value");
        string[] keys = [.. Enumerable.Range(0, 200).Select(static i => $"k{i}"), "k0", new('x', 2000)];

        var results = XElement.Parse(await caller.Fronts.SendS3Async("POST", "/versions?delete=", FileCosts.DeletionOf(keys))).Elements().ToList();

        var space = results[0].Name.Namespace;
        Assert.Equal(keys, results.Select(result => result.Element(space + "Key")!.Value));
        Assert.Same(results[^1], Assert.Single(results, result => result.Name == space + "Error"));
        await caller.Fronts.SendS3Async("GET", "/versions/k7", status: 404);
        await caller.Fronts.SendS3Async("DELETE", $"/versions/k7?versionId={results[7].Element(space + "DeleteMarkerVersionId")!.Value}", status: 204);
        Assert.Equal("value", await caller.Fronts.SendS3Async("GET", "/versions/k7"));
    });

    [Theory]
    [InlineData(DeletionPosition.NarrowGroup)]
    [InlineData(DeletionPosition.WideGroup)]
    public void Deletion_ContinuesFromACursor_OfEitherGroupSize(int groupSize) => _store.Run(2, async caller =>
    {
        await caller.FillAsync(caller.Name, 500);
        var deletion = new PrefixDeletion(NamespaceId.Default, caller.Prefix);
        var cursor = DeletionPosition.Begin("run", 64, groupSize).Encode(deletion, new(caller.Time.GetUtcNow().ToUnixTimeMilliseconds()), doublings: 0);

        Assert.Equal(new PrefixDeletionResult(WriteStatus.Applied, 500), await caller.ExecuteAsync(new DeletePrefixRequest(deletion with { From = cursor })));
    });
}
