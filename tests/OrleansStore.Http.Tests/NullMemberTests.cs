using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.Tests.Access;

namespace OrleansStore.Http.Tests;

/// <summary>Generated clients send null for the members that are not set, wherever the OpenAPI document allows it.</summary>
[Trait("Category", "Integration")]
public sealed class NullMemberTests(AccessFixture fixture) : IClassFixture<AccessFixture>
{
    // Without a condition, the null of these would be one.
    private static readonly Dictionary<string, string> Seeds = new()
    {
        ["CompareBody"] = """{"key":"a","exists":true}""",
        ["FilterBody"] = """{"startsWith":"a"}""",
    };

    private JsonNode _schemas = null!;

    [Fact]
    public async Task EveryNullableMember_OfEveryBody_CountsAsOmitted()
    {
        var document = (await fixture.AdministerAsync("GET", "/openapi/v1.json")).Json;
        _schemas = document["components"]!["schemas"]!;
        var operations = document["paths"]!.AsObject().Where(static path => !path.Key.Contains("{keyspace}", StringComparison.Ordinal))
            .SelectMany(static path => path.Value!.AsObject(), static (path, each) => (path.Key, Method: each.Key.ToUpperInvariant(), each.Value));
        List<string> differences = [];
        var tried = 0;
        foreach (var (template, method, operation) in operations)
        {
            if (operation!["requestBody"]?["content"]?["application/json"]?["schema"] is not { } schema || NameOf(schema) is null)
            {
                continue;
            }

            var path = Regex.Replace(template, "{.*?}", template.Contains("/uploads/", StringComparison.Ordinal) ? new string('1', 32) : "x");
            Assert.True(await RefusalAsync(new JsonObject { ["unknown"] = null }) is not null, $"{method} {path} has not read its body.");
            foreach (var (omitted, withNull) in PairsOf(schema))
            {
                tried++;
                var (expected, actual) = (await RefusalAsync(omitted), await RefusalAsync(withNull));
                differences.AddRange(expected == actual ? [] : [$"{method} {path} {withNull.ToJsonString()}: {actual}"]);
            }

            async Task<string?> RefusalAsync(JsonNode body)
            {
                var reply = await fixture.Host.SendAsync(method, path, body.ToJsonString(), fixture.Root);
                Assert.NotEqual(500, reply.Status);
                return reply.Status == 400 ? (string?)reply.Json["detail"] : null;
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.InRange(tried, 250, int.MaxValue);
    }

    [Theory]
    [InlineData("""{"key":"a","lease":null}""", """{"key":"a","revision":null,"lease":null,"op":null}""", CompareField.Lease)]
    [InlineData("""{"key":"a","version":3}""", """{"lease":null,"key":"a","version":3}""", CompareField.Version)]
    public void NullLease_IsCompared_OnlyWithoutAnotherField(string plain, string generated, CompareField field) =>
        Assert.All([plain, generated], json => Assert.Equal(field, TransactionReader.ReadCompare(Encoding.UTF8.GetBytes(json)).Field));

    [Theory]
    [InlineData(""" "equal":null """, true)]
    [InlineData(""" "equal":null,"kind":"text","anyOf":null,"atLeast":null """, true)]
    [InlineData(""" "equal":null,"atLeast":1 """, false)]
    public void NullOfAFilter_IsAValue_OnlyWithoutAnotherCondition(string members, bool isValue)
    {
        var query = QueryJson.Read(Encoding.UTF8.GetBytes($$"""{"index":"i","equal":[null],"atMost":null,"where":[{"path":["a"],{{members}}}]}"""));

        Assert.Equal((JsonValueKind.Null, null), (query.Equal[0][0].ValueKind, query.Range));
        Assert.Equal(isValue, query.Where[0].Condition.AnyOf is { IsDefault: false } and [{ ValueKind: JsonValueKind.Null }]);
    }

    [Fact]
    public void NullBound_OfAClient_IsRefused_AndNotDropped() =>
        Assert.Throws<StoreException>(() => QueryJson.Write(new("i") { Range = new() { AtLeast = JsonElement.Parse("null") } }));

    private static string? NameOf(JsonNode schema) => ((string?)schema["$ref"])?.Split('/')[^1]
        ?? schema["oneOf"]?.AsArray().Select(static each => NameOf(each!)).FirstOrDefault(static name => name is not null);

    private static List<string> TypesOf(JsonNode schema) => schema["type"] switch
    {
        JsonArray types => [.. types.GetValues<string>()],
        { } type => [(string)type!],
        null when schema["oneOf"] is JsonArray cases => [.. cases.SelectMany(static each => TypesOf(each!))],
        null => schema["$ref"] is null ? ["null", "integer"] : ["object"],
    };

    /// <summary>Returns, for each nullable member at any depth, a value without it and the same value with null.</summary>
    private IEnumerable<(JsonNode Omitted, JsonNode WithNull)> PairsOf(JsonNode schema)
    {
        if (schema["items"] is JsonObject items)
        {
            return PairsOf(items).Select(static pair => ((JsonNode)new JsonArray(pair.Omitted), (JsonNode)new JsonArray(pair.WithNull)));
        }

        var members = NameOf(schema) is { } name ? _schemas[name]!["properties"]!.AsObject() : [];
        var own = members.Where(member => TypesOf(member.Value!).Contains("null") && SampleOf(schema)[member.Key] is null)
            .Select(member => (SampleOf(schema), With(member.Key, null)));
        return own.Concat(members.SelectMany(
            member => PairsOf(member.Value!).Select(pair => (With(member.Key, pair.Omitted), With(member.Key, pair.WithNull)))));

        JsonNode With(string member, JsonNode? value)
        {
            var sample = SampleOf(schema);
            sample[member] = value;
            return sample;
        }
    }

    private JsonNode SampleOf(JsonNode schema)
    {
        if (NameOf(schema) is not { } name)
        {
            return TypesOf(schema).First(static type => type != "null") switch
            {
                "array" => new JsonArray(SampleOf(schema["items"]!)),
                "string" => "1s",
                "boolean" => false,
                "object" => new JsonObject(),
                _ => 1,
            };
        }

        var sample = JsonNode.Parse(Seeds.GetValueOrDefault(name, "{}"))!;
        foreach (var member in _schemas[name]!["required"]?.AsArray().GetValues<string>() ?? [])
        {
            sample[member] = member == "kind" ? "text" : SampleOf(_schemas[name]!["properties"]![member]!);
        }

        return sample;
    }
}
