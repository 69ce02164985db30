using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansStore.Service.Requests.Steps;

namespace OrleansStore.Embedded.Tests.Transactions;

[Trait("Category", "Unit")]
public sealed class MergePatchTests
{
    private static readonly string[] Names = ["a", "A", "b", "", "é", "a\"b", "😀"];
    private static readonly string[] Leaves = ["null", "null", "1.50", "1e400", "12345678901234567890123", "\"\\u0041\"", "true", "[ null, {\"a\":null} ]"];

    public static TheoryData<ulong> Seeds => [1, 2, 3, 4];

    [Theory, MemberData(nameof(Seeds))]
    public void Result_IsThatOfTheRfc_WithTheTextOfEachValue(ulong seed)
    {
        var random = new SplitMix64(seed);
        for (var round = 0; round < 1000; round++)
        {
            var (target, patch) = (CreateObject(random, depth: 3), CreateObject(random, depth: 3));

            var merged = Apply(target, patch);

            var expected = Merge(JsonNode.Parse(target), JsonNode.Parse(patch));
            Assert.Equal((target, patch, Show(expected)), (target, patch, Show(JsonNode.Parse(merged))));
            Assert.Equal(merged, Apply(merged, patch));
        }
    }

    [Theory]
    [InlineData("""{"a":1,"b":2,"a":3}""", """{"b":null,"b":4}""", """{"a":3,"b":4}""")]
    [InlineData("""{"\u0061":{"x":1}}""", """{"a":{"y":2}}""", """{"\u0061":{"x":1,"y":2}}""")]
    [InlineData("""{"\ud83d":"\ud83d","\ud83e":1}""", """{"\ud83e":null}""", """{"\ud83d":"\ud83d"}""")]
    public void OddNames_AreHandled(string target, string patch, string expected) => Assert.Equal(expected, Apply(target, patch));

    private static string Apply(string target, string patch) =>
        Encoding.UTF8.GetString(MergePatch.Apply(JsonElement.Parse(target), JsonElement.Parse(patch)).Span);

    // RFC 7396, section 2.
    private static JsonNode? Merge(JsonNode? target, JsonNode? patch)
    {
        if (patch is not JsonObject changes)
        {
            return patch?.DeepClone();
        }

        var result = (target as JsonObject)?.DeepClone().AsObject() ?? [];
        foreach (var (name, value) in changes)
        {
            if (value is null)
            {
                result.Remove(name);
            }
            else
            {
                result[name] = Merge(result[name], value);
            }
        }

        return result;
    }

    private static string Show(JsonNode? node) => node switch
    {
        JsonObject members => $"{{{string.Join(',', members.Select(static each => $"{each.Key}:{Show(each.Value)}"))}}}",
        JsonValue value => value.GetValue<JsonElement>().GetRawText(),
        _ => node?.ToJsonString() ?? "null",
    };

    private static string CreateObject(SplitMix64 random, int depth) => "{ " + string.Join(" , ", Names.Where(_ => random.NextUInt64() % 2 == 0).Select(name =>
        (random.NextUInt64() % 2 == 0 ? JsonSerializer.Serialize(name) : $"\"{name.Replace("\"", "\\\"", StringComparison.Ordinal)}\"") + " : "
        + (depth > 0 && random.NextUInt64() % 3 == 0 ? CreateObject(random, depth - 1) : Leaves[random.NextUInt64() % (ulong)Leaves.Length]))) + " }";
}
