using System.Net.Http.Json;
using System.Text.Json.Nodes;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.TestKit.Stores;

namespace OrleansStore.Embedded.Tests.Splits;

/// <summary>Batches of puts are grouped by bucket in the HTTP front, so these tests need a real store.</summary>
[Trait("Category", "Slow")]
public sealed class BatchTests(StoreFixture fixture) : IClassFixture<StoreFixture>
{
    [Fact]
    public async Task Batches_CrossSplits_AndTheirRetriesGetTheFirstResults()
    {
        using var http = new HttpClient { BaseAddress = fixture.Addresses[0] };
        List<string[]> sent = [await PutAsync("0", 0)];
        var refused = await PutAsync("refused", 0);

        await ((StoreRouter)fixture.Store).DefaultKeyspace.Status.Splits!.SplitAsync("default", 32, false, default);
        await Until.TrueAsync("the buckets have split", async () =>
        {
            sent.Add(await PutAsync($"{sent.Count}", sent.Count));
            return fixture.Store.FindRoute(default) is { BucketCount: 32 };
        });

        Assert.Equal(refused, await PutAsync("refused", 0));
        Assert.Contains("idempotency-mismatch", await PutAsync("0", -1));
        foreach (var (number, results) in sent.Index())
        {
            Assert.All(results, static result => Assert.Matches("^created[1-9]", result));
            Assert.Equal(results, await PutAsync($"{number}", number));
        }

        async Task<string[]> PutAsync(string id, int folder)
        {
            var puts = Enumerable.Range(0, 40).Select(i => new { key = $"{folder}/{i}", text = "1" });
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/batch/put")
            {
                Content = JsonContent.Create(new { puts, ifAbsent = true }),
                Headers = { { "Idempotency-Key", id }, { "OrleansStore-Timeout", "50000" } },
            };
            using var response = await http.SendAsync(request);
            var answer = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>();
            return [.. answer!["results"]!.AsArray().Select(static each => $"{each!["outcome"]}{each["revision"]}{each["code"]}{each["skipped"]}")];
        }
    }
}
