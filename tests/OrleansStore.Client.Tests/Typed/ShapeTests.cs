using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>The rules of typed values hold for every shape of class, with the default options, with a generated context, and as in a trimmed program.</summary>
/// <remarks><c>Shapes.json</c> has the JSON that releases 0.6 and 0.7 wrote, and what they read from it. A member is missing where they threw.</remarks>
[Trait("Category", "Unit")]
public sealed class ShapeTests
{
    private static readonly JsonNode Released = JsonNode.Parse(typeof(ShapeTests).Assembly.GetManifestResourceStream("Shapes.json")!)!;

    // These lose state or cannot be read. Without reflection, so does every shape whose sample release 0.6 did not read back whole.
    private static readonly string[] Refused = ["SpreadGetter", "FilteringGetter", "HiddenSum", "SettableInterface", "UnboundConstructor"];
    private static readonly string[] WithEvents = ["EmptyEvents", "EventsWithMembers", "AbstractEvents", "CountedEvents"];

    public enum Mode
    {
        Reflection,
        Generated,
        Trimmed,
    }

    public static TheoryData<string> Names => new(Shapes.Samples.Keys);

    [Theory]
    [MemberData(nameof(Names))]
    public void Shape_FollowsTheRules(string name)
    {
        var sample = Shapes.Samples[name]();
        var check = typeof(ShapeTests).GetMethod(nameof(Check), BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(sample.GetType());

        Assert.All(Enum.GetValues<Mode>(), mode => check.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [name, sample, mode], null));
    }

    [Theory]
    [InlineData(Mode.Reflection)]
    [InlineData(Mode.Generated)]
    public void Read_ReplacesASharedCollection_InsteadOfChangingIt(Mode mode)
    {
        Assert.Equal(["old"], Read<Shapes.SharedSet>(mode, """{"Plan":"pro","Features":["old"]}""").Features);
        Assert.Equal(["old"], Read<Shapes.SharedView>(mode, """{"Features":["old"]}""").Features);

        Assert.Equal(["export", "sso"], Shapes.Plans.Features["pro"]);
        Assert.Equal(["export", "sso"], Shapes.Plans.Defaults);
    }

    [Theory]
    [InlineData("""{"Email":"new","Login":"old"}""")]
    [InlineData("""{"Login":"old","Email":"new"}""")]
    public void Setter_WinsOverAnAlias(string json) => Assert.All(
        Enum.GetValues<Mode>(), mode => Assert.Equal(("new", "new"), (Read<Shapes.Alias>(mode, json).Login, Read<Shapes.LooseAlias>(mode, json).Login)));

    [Fact]
    public void Update_KeepsDroppedMembersWithTheirElements_OrThrows()
    {
        var serializer = Of<Shapes.Nested>(Mode.Trimmed);
        var stored = """{"carts":[{"lines":["tea"]}],"ByName":{"a":{"Lines":["cake"]},"b":{"Lines":["jam"]}}}"""u8.ToArray();
        var read = serializer.Deserialize(stored);

        var updated = serializer.ToBytes(read with { ByName = new() { ["b"] = read.ByName["b"] } }, stored);

        Assert.Equal("""{"Carts":[{"Lines":["tea"]}],"ByName":{"b":{"Lines":["jam"]}}}""", Encoding.UTF8.GetString(updated.Span));

        var list = new JsonValueSerializer<List<Shapes.Cart>>(ListOfCarts()) { Codec = new(ListOfCarts(), mayReflect: false) };
        var carts = list.Deserialize("""[{"Name":"a","Lines":[],"Paid":1},{"Name":"b","Lines":[],"Paid":2}]"""u8);
        carts.Reverse();
        carts[1].Name = "c";
        Assert.Equal("""[{"Name":"b","Lines":[],"Paid":2},{"Name":"c","Lines":[],"Paid":1}]""", Encoding.UTF8.GetString(list.ToBytes(carts).Span));
        carts.Add(new());
        Assert.Contains("Cart.Paid", Assert.Throws<NotSupportedException>(() => list.ToBytes(carts)).Message);

        static JsonTypeInfo<List<Shapes.Cart>> ListOfCarts() =>
            (JsonTypeInfo<List<Shapes.Cart>>)JsonSerializerOptions.Default.GetTypeInfo(typeof(List<Shapes.Cart>));
    }

    [Fact]
    public void FieldWithACycle_IsSkipped_AndTheOthersAreStored() => Assert.Equal(
        """{"Children":[{"Children":[],"Note":"child"}],"Parent":null,"Note":null}""",
        Encoding.UTF8.GetString(Of<Shapes.Folder>(Mode.Reflection).ToBytes((Shapes.Folder)Shapes.Samples["Folder"]()).Span));

    private static void Check<T>(string name, T sample, Mode mode)
    {
        var serializer = Of<T>(mode);
        var (sixth, seventh) = (Released[name]!["0.6"]!, Released[name]!["0.7"]!);
        foreach (var release in ((JsonNode[])[sixth, seventh]).Where(each => each["wrote"] is not null && (each["read"] ?? sixth["read"]) is not null))
        {
            // What was read stays readable, and an update that changes nothing keeps the record. Other options than the default ones have no fields.
            var stored = Encoding.UTF8.GetBytes(release["wrote"]!.ToJsonString());
            var read = serializer.Deserialize(stored);
            if (release == seventh && mode != Mode.Trimmed && release["read"] is { } whole)
            {
                AssertHas(whole, JsonSerializer.SerializeToNode(read));
            }

            var expected = mode == Mode.Reflection && release["read"] is not null ? release["wrote"] : sixth["wrote"];
            AssertHas(expected, JsonNode.Parse(serializer.ToBytes(read, stored).Span));
            AssertHas(typeof(T).IsValueType ? null : expected, JsonNode.Parse(serializer.ToBytes(read).Span));
        }

        var isLossy = mode == Mode.Trimmed && !JsonNode.DeepEquals(sixth["wrote"], sixth["read"]) && !WithEvents.Contains(name);
        if (Refused.Contains(name) || isLossy)
        {
            Assert.Throws<NotSupportedException>(() => serializer.ToBytes(sample));
            return;
        }

        var written = serializer.ToBytes(sample);
        var copy = JsonSerializer.SerializeToNode(serializer.Deserialize(written.Span));
        AssertHas(mode == Mode.Reflection && seventh["read"] is not null ? seventh["wrote"] : sixth["wrote"], JsonNode.Parse(written.Span));
        AssertHas(WithEvents.Contains(name) ? null : sixth["wrote"], copy);
    }

    /// <summary>Asserts that JSON has all expected members, if there are any. It may have more.</summary>
    private static void AssertHas(JsonNode? expected, JsonNode? actual)
    {
        Assert.True(expected is null || Has(expected, actual), $"{actual?.ToJsonString()} lacks something of {expected?.ToJsonString()}.");

        static bool Has(JsonNode? part, JsonNode? whole) => (part, whole) switch
        {
            (JsonObject members, JsonObject all) => members.All(member => Has(member.Value, all[member.Key])),
            (JsonArray elements, JsonArray all) => elements.Count == all.Count && elements.Zip(all).All(pair => Has(pair.First, pair.Second)),
            _ => JsonNode.DeepEquals(part, whole),
        };
    }

    private static T Read<T>(Mode mode, string json) => Of<T>(mode).Deserialize(Encoding.UTF8.GetBytes(json));

    private static JsonValueSerializer<T> Of<T>(Mode mode)
    {
        var generated = (JsonTypeInfo<T>)Shapes.ShapeJson.Default.GetTypeInfo(typeof(T))!;
        return mode == Mode.Reflection ? JsonValueSerializer<T>.ByReflection(null) : new(generated) { Codec = new(generated, mode == Mode.Generated) };
    }
}
