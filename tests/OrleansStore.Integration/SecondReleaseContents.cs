using System.Net;
using System.Text.Json.Nodes;

namespace OrleansStore.Integration;

/// <summary>
/// What the data folders of the second release hold besides the default keyspace: policies, a counter, a time to live and a changed topology.
/// </summary>
internal static class SecondReleaseContents
{
    private static readonly Dictionary<string, string> Policies = new()
    {
        ["extra"] = """{"buckets":16}""",
        ["mirrored"] = """{"buckets":4,"synchronous":["dc1"],"asynchronous":["dc2","dc3"]}""",
        ["orders"] = """{"buckets":8,"synchronous":["dc1","dc2"],"witness":"dc3","quotaBytes":100000000}""",
        ["single"] = """{"buckets":1,"history":"1h"}""",
    };

    public static Task AssertPresentAsync(StoreClient client) => AssertPresentAsync(client, laterKeyspaces: []);

    public static async Task AssertPresentAsync(StoreClient client, params string[] laterKeyspaces)
    {
        var keyspaces = await ListAsync(client, "keyspaces", "keyspaces");
        Assert.Equal(["default", "extra", "mirrored", "orders", "single"], keyspaces.Keys.Except(laterKeyspaces).Order(StringComparer.Ordinal));
        foreach (var (name, policy) in Policies)
        {
            Assert.All(
                JsonNode.Parse(policy)!.AsObject(), setting => Assert.Equal(setting.Value!.ToJsonString(), keyspaces[name][setting.Key]?.ToJsonString()));
            for (var i = 0; i < 50; i++)
            {
                await AssertValueAsync(client, name, $"r/{i}", $"{name} {i}");
            }
        }

        // One transaction wrote these, across buckets and keyspaces.
        await AssertValueAsync(client, "orders", "t", "across");
        for (var i = 0; i < 20; i++)
        {
            await AssertValueAsync(client, "extra", $"t/{i}", $"{i}");
        }

        await AssertValueAsync(client, "extra", "counter", "42");
        Assert.Contains("OrleansStore-Expires", (await AssertValueAsync(client, "extra", "long-lived", "stays")).Headers);
        var changed = (await ListAsync(client, "topology", "datacenters"))["dc2"];
        Assert.Equal((2, "europe"), ((int)changed["weight"]!, (string?)changed["region"]));
    }

    private static async Task<Dictionary<string, JsonNode>> ListAsync(StoreClient client, string resource, string member) =>
        JsonNode.Parse((await client.SendAsync("GET", $"/v1/{resource}")).Body)![member]!.AsArray().ToDictionary(item => (string)item!["name"]!, item => item!);

    private static async Task<Answer> AssertValueAsync(StoreClient client, string keyspace, string key, string value)
    {
        var answer = await client.SendAsync("GET", $"/v1/keyspaces/{keyspace}/kv/{key}");
        Assert.Equal((HttpStatusCode.OK, value), (answer.Status, answer.Body));
        return answer;
    }
}
