using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

[Trait("Category", "Unit")]
public sealed class JsonValueSerializerTests
{
    [Theory]
    [InlineData("""{"count":3}""")]
    [InlineData("""{"Count":3}""")]
    [InlineData("""{"COUNT":3}""")]
    public void Names_AreReadInAnyCase_AndWrittenAsDeclared(string json)
    {
        JsonValueSerializer<Counter>[] serializers =
        [
            new(TestJson.Default.Counter),
            JsonValueSerializer<Counter>.ByReflection(null),
            JsonValueSerializer<Counter>.ByReflection(new JsonSerializerOptions { AllowTrailingCommas = true }),
        ];

        Assert.All(serializers, serializer => Assert.Equal("""{"Count":3}""", RoundTrip(serializer, json)));
    }

    [Fact]
    public void NamesThatDifferOnlyInCase_StayApart()
    {
        Assert.Equal("""{"e":1,"E":2}""", RoundTrip(JsonValueSerializer<Twins>.ByReflection(null), """{"e":1,"E":2}"""));
        Assert.Equal("""{"Items":[{"e":1,"E":2}]}""", RoundTrip(JsonValueSerializer<Holder>.ByReflection(null), """{"Items":[{"e":1,"E":2}]}"""));
        Assert.Equal(2, JsonValueSerializer<JsonObject>.ByReflection(null).Deserialize("""{"e":1,"E":2}"""u8).Count);
    }

    [Fact]
    public void ContractThatWasChangedByHand_IsUsedForReading()
    {
        var contract = (JsonTypeInfo<Counter>)new DefaultJsonTypeInfoResolver().GetTypeInfo(typeof(Counter), JsonSerializerOptions.Default);
        contract.Properties[0].Name = "n";

        Assert.Equal("""{"n":3}""", RoundTrip(new JsonValueSerializer<Counter>(contract), """{"n":3}"""));
    }

    private static string RoundTrip<T>(JsonValueSerializer<T> serializer, string json) =>
        Encoding.UTF8.GetString(serializer.ToBytes(serializer.Deserialize(Encoding.UTF8.GetBytes(json))).Span);

    private sealed record Twins([property: JsonPropertyName("e")] int Lower, [property: JsonPropertyName("E")] int Upper);

    private sealed record Holder(List<Twins> Items);
}
