using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace OrleansStore.Client.Tests;

/// <summary>Batches of puts in a growing keyspace, which has a transaction for each slot.</summary>
[Trait("Category", "Integration")]
public sealed class GrowingBatchTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private const int Puts = 4000;

    [Fact]
    public async Task Batch_HasTheResultsOf64Buckets_AndItsRetryGetsThemAgainAfterEachDoubling()
    {
        using var http = new HttpClient { BaseAddress = real.Addresses[0] };
        await CreateAsync("fixed", buckets: 64);
        var growing = await CreateAsync("growing", buckets: null);

        var (expected, first) = (await PutAsync(http, "fixed"), await PutAsync(http, "growing"));

        Assert.Equal(expected.Select(static each => each.Outcome), first.Select(static each => each.Outcome));
        foreach (var buckets in (int[])[2, 64, 128])
        {
            await real.Administrator.SplitKeyspaceAsync("growing", buckets, isDryRun: false, CancellationToken.None);
            await Until.TrueAsync("the buckets have split", async () => (await real.Administrator.GetSplitAsync("growing", default)).Buckets == buckets);

            Assert.Equal(first, await PutAsync(http, "growing"));
        }

        var applied = Array.FindIndex(first, static each => each.Outcome == "created");
        Assert.Equal(OutcomeStatus.Applied, (await growing.GetOutcomeAsync($"key{applied}", RequestId.ForKey("batch"))).Status);
    }

    [Fact]
    public async Task OutcomeQuery_FindsAPutOfABatchInASession_AndKeepsALateBatchFromBeingApplied()
    {
        using var http = new HttpClient { BaseAddress = real.Addresses[0] };
        var store = await CreateAsync("late", buckets: null);
        var sent = await store.PutManyAsync(Enumerable.Range(0, 300).Select(static number => Operation.Put($"session{number}", "1")));

        Assert.Equal(OutcomeStatus.Applied, (await store.GetOutcomeAsync("session299", sent[299].ThrowIfNotApplied().RequestId)).Status);
        Assert.Equal(OutcomeStatus.NeverApplied, (await store.GetOutcomeAsync("key1", RequestId.ForKey("batch"))).Status);
        var late = await PutAsync(http, "late");

        Assert.Equal("created", late[2].Outcome);
        Assert.Null(await store.GetAsync("key1"));
    }

    private static async Task<(string Outcome, string Revision)[]> PutAsync(HttpClient http, string keyspace)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v1/keyspaces/{keyspace}/batch/put")
        {
            Content = JsonContent.Create(new { puts = Enumerable.Range(0, Puts).Select(static i => new { key = $"key{i}", text = "1" }), ifAbsent = true }),
            Headers = { { "Idempotency-Key", "batch" }, { "OrleansStore-Timeout", "50000" } },
        };
        using var response = await http.SendAsync(request);
        var answer = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>();
        Assert.InRange((int)answer!["buckets"]!, 64, 128);
        return [.. answer["results"]!.AsArray().Select(static each => ($"{each!["outcome"]}{each["code"]}{each["skipped"]}", $"{each["revision"]}"))];
    }

    /// <summary>Creates a keyspace in which the first put of the batch fails, and with it the others of its slot.</summary>
    private async Task<IStore> CreateAsync(string name, int? buckets)
    {
        await real.Administrator.CreateKeyspaceAsync(name, new KeyspaceOptions { Buckets = buckets });
        var store = real.Administrator.InKeyspace(name);
        await store.PutAsync("key0", "old").ThrowIfNotApplied();
        return store;
    }
}
