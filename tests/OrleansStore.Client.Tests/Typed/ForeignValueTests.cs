using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>A value that another language has written means the same in .NET, and an update changes only what it has changed.</summary>
[Trait("Category", "Unit"), Collection(nameof(ForeignValueTests))]
[CollectionDefinition(nameof(ForeignValueTests), DisableParallelization = true)] // One test changes the time zone of the process.
public sealed partial class ForeignValueTests
{
    private enum Level
    {
        Low,
        High,
    }

    [Fact]
    public void Update_KeepsTheSpellingOfNames_AtEveryDepth() => Assert.Equal(
        """{"email":"a","LINES":[{"item":"x","price":2},{"item":"y","price":3}],"byName":{"Key":{"item":"z","price":4}}}""",
        Update<Order>(
            """{"email":"a","LINES":[{"item":"x","price":1}],"byName":{}}""",
            static order => order with { Lines = [order.Lines[0] with { Price = 2 }, new("y", 3)], ByName = new() { ["Key"] = new("z", 4) } }));

    [Fact]
    public void AddedMember_FollowsTheStoredNames()
    {
        Assert.Equal("""{"item":"x","price":2}""", Update<Line>("""{"item":"x"}""", static line => line with { Price = 2 }));
        Assert.Equal("""{"Item":"x","Price":2}""", Update<Line>("""{"Item":"x"}""", static line => line with { Price = 2 }, JsonSerializerOptions.Web));
        Assert.Equal("""{"Item":null,"Price":2}""", Update<Line>("{}", static line => line with { Price = 2 }));
    }

    [Theory]
    [InlineData("Due", "\"2030-01-09T14:00:00\"")]
    [InlineData("Due", "\"2030-01-09T14:00:00.000Z\"")]
    [InlineData("Day", "\"2030-01-09T14:00:00.123456789+05:30\"")]
    [InlineData("Wait", "\"1h30m\"")]
    [InlineData("Ratio", "0.12345678901234567891")]
    [InlineData("Ratio", "1e3")]
    [InlineData("Level", "\"high\"")]
    [InlineData("Note", "\"Zoë <b> 😀\"")]
    [InlineData("Ratios", "[1.0,2.50]")]
    [InlineData("Unknown", "{ \"é\": 1.0 }")]
    public void Update_KeepsTheTextOfAnUnchangedMember(string name, string text) => Assert.Contains(
        $"\"{name}\":{text}", Update<Ticket>($$"""{"{{name}}":{{text}}}""", static ticket => ticket with { Count = 1 }), StringComparison.Ordinal);

    [Fact]
    public void Update_RewritesComputedMembers_AndValuesThatAReadHasChanged() => Assert.Equal(
        """{"max":99,"value":10,"twice":20}""", Update<Gauge>("""{"max":10,"value":50,"twice":7}""", static gauge => new Gauge(99, gauge.Value)));

    [Fact]
    public void Update_KeepsADefaultThatTheOptionsOmit() => Assert.Equal(
        """{"Item":"y","Price":0}""",
        Update<Line>(
            """{"Item":"x","Price":0}""", static line => line with { Item = "y" }, new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault }));

    [Fact, Trait("Category", "Property")]
    public void RandomSpellingsAndTexts_SurviveAnUpdateOfAnotherMember()
    {
        var random = new Random(838);
        string[] prices = ["1", "1.0", "1e2", "0.12345678901234567891", "-0.50"];
        string[] items = ["\"é\"", "\"\\u0061\"", "null", "\"a+b\""];
        for (var round = 0; round < 500; round++)
        {
            var (email, lines, byName) = (Spell("Email"), Spell("Lines"), Spell("ByName"));
            var list = string.Join(',', Enumerable.Range(0, random.Next(4)).Select(_ => NewLine()));
            var rest = $$$""","{{{lines}}}":[{{{list}}}],"{{{byName}}}":{"k":{{{NewLine()}}},"K":{{{NewLine()}}}}}""";

            Assert.Equal($$"""{"{{email}}":"b"{{rest}}""", Update<Order>($$"""{"{{email}}":"a"{{rest}}""", static order => order with { Email = "b" }));
        }

        string Spell(string name) => string.Concat(name.Select(each => random.Next(2) == 0 ? char.ToUpperInvariant(each) : char.ToLowerInvariant(each)));

        string NewLine() => $$"""{"{{Spell("Item")}}":{{random.GetItems(items, 1)[0]}},"{{Spell("Price")}}":{{random.GetItems(prices, 1)[0]}}}""";
    }

    [Theory]
    [InlineData("Europe/Berlin")]
    [InlineData("America/Los_Angeles")]
    public void TimeWithoutAnOffset_IsUtc_InEveryZone(string zone)
    {
        var before = Environment.GetEnvironmentVariable("TZ");
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
        try
        {
            var (json, due) = ("""{"Due":"2030-01-09T14:00:00"}"""u8.ToArray(), new DateTimeOffset(2030, 1, 9, 14, 0, 0, TimeSpan.Zero));
            Assert.Equal(due, JsonValueSerializer<Ticket>.ByReflection(null).Deserialize(json).Due);
            Assert.Equal(due, new JsonValueSerializer<Ticket>(TicketJson.Default.Ticket).Deserialize(json).Due);
            Assert.Equal(due.AddHours(-14), Read<DateTimeOffset[]>("""["2030-01-09"]""")[0]);
            Assert.Equal(due, Read<Dictionary<DateTimeOffset, int>>("""{"2030-01-09T14:00":1}""").Keys.Single());
            Assert.Equal(TimeSpan.FromHours(2), Read<DateTimeOffset>("\"2030-01-09T14:00:00\\u002B02:00\"").Offset);
            Assert.Equal(due.DateTime, Read<DateTime>("\"2030-01-09T14:00:00\""));
        }
        finally
        {
            Environment.SetEnvironmentVariable("TZ", before);
            TimeZoneInfo.ClearCachedData();
        }
    }

    [Theory]
    [InlineData("30s", 30)]
    [InlineData("1h30m", 5400)]
    [InlineData("00:00:30", 30)]
    public void Duration_IsReadInBothForms(string text, int seconds)
    {
        var json = $$"""{"Wait":"{{text}}"}""";
        Assert.Equal(TimeSpan.FromSeconds(seconds), Read<Ticket>(json).Wait);
        Assert.Equal(TimeSpan.FromSeconds(seconds), new JsonValueSerializer<Ticket>(TicketJson.Default.Ticket).Deserialize(Encoding.UTF8.GetBytes(json)).Wait);
    }

    [Theory]
    [InlineData("""{"Wait":"30x"}""", "$.Wait")]
    [InlineData("""{"Wait":30}""", "$.Wait")]
    [InlineData("""{"Due":"2030-13-09T14:00:00"}""", "$.Due")]
    [InlineData("""{"Due":true}""", "$.Due")]
    public void InvalidTime_IsRefusedWithItsMember(string json, string path) =>
        Assert.Contains(path, Assert.Throws<FormatException>(() => Read<Ticket>(json)).Message, StringComparison.Ordinal);

    [Fact]
    public void CallersConverter_TakesPrecedence() =>
        Assert.Equal(TimeSpan.FromDays(1), Read<Ticket>("""{"Wait":"30s"}""", new() { Converters = { new OneDay() } }).Wait);

    [Theory]
    [InlineData("""{"Email":"a","email":"b"}""")]
    [InlineData("""{"Lines":[{"item":"a","ITEM":"b"}]}""")]
    public void MemberInTwoCases_IsRefused(string json) =>
        Assert.Contains("Duplicate", Assert.Throws<FormatException>(() => Read<Order>(json)).Message, StringComparison.Ordinal);

    [Fact]
    public void OtherRepeatedNames_AreReadAsBefore()
    {
        Assert.Equal("b", Read<Order>("""{"Email":"a","Email":"b"}""").Email);
        Assert.Equal("a", Read<Order>("""{"Email":"a","x":1,"X":2}""").Email);
        Assert.Equal(2, Read<JsonNode>("""{"x":1,"X":2}""").AsObject().Count);
    }

    [Fact]
    public void Write_CreatesNoMemberInTwoCases()
    {
        var extended = new Extended { Email = "a", Rest = new() { ["email"] = "b" } };
        Assert.Throws<NotSupportedException>(() => JsonValueSerializer<Extended>.ByReflection(null).Serialize(extended));
        Assert.Throws<NotSupportedException>(() => Update<Exact>("""{"t":1,"T":2,"email":"a"}""", static exact => exact));
    }

    private static T Read<T>(string json, JsonSerializerOptions? options = null) =>
        JsonValueSerializer<T>.ByReflection(options).Deserialize(Encoding.UTF8.GetBytes(json));

    private static string Update<T>(string stored, Func<T, T> change, JsonSerializerOptions? options = null)
    {
        var (serializer, bytes) = (JsonValueSerializer<T>.ByReflection(options), Encoding.UTF8.GetBytes(stored));
        return Encoding.UTF8.GetString(serializer.ToBytes(change(serializer.Deserialize(bytes)), bytes).Span);
    }

    private sealed record Line(string? Item, double Price);

    private sealed record Order(string Email, List<Line> Lines, Dictionary<string, Line> ByName);

    private sealed record Ticket(
        DateTimeOffset? Due,
        DateTime Day,
        TimeSpan Wait,
        double Ratio,
        [property: JsonConverter(typeof(JsonStringEnumConverter<Level>))] Level Level,
        string? Note,
        double[]? Ratios,
        int Count);

    private sealed class Gauge(int max, int value)
    {
        public int Max { get; } = max;

        public int Value { get; } = Math.Min(max, value);

        public int Twice => 2 * Value;
    }

    private sealed class Extended
    {
        public string? Email { get; set; }

        [JsonExtensionData]
        public Dictionary<string, object>? Rest { get; set; }
    }

    private sealed class Exact
    {
        [JsonPropertyName("t")]
        public int Lower { get; set; }

        public int T { get; set; }

        public string? Email { get; set; }
    }

    private sealed class OneDay : JsonConverter<TimeSpan>
    {
        public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => TimeSpan.FromDays(1);

        public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) => writer.WriteStringValue("day");
    }

    [JsonSerializable(typeof(Ticket))]
    private sealed partial class TicketJson : JsonSerializerContext;
}
