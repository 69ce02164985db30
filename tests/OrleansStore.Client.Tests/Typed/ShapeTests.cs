using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>The rules of typed values hold for every shape of class, with the default options, with a generated context, and as in a trimmed program.</summary>
/// <remarks><c>Shapes.json</c> has the JSON that releases 0.6, 0.7 and 0.8 wrote. A release is missing if its put threw.</remarks>
[Trait("Category", "Unit")]
public sealed class ShapeTests
{
    private static readonly JsonNode Released = JsonNode.Parse(typeof(ShapeTests).Assembly.GetManifestResourceStream("Shapes.json")!)!;

    // A put of these would lose state, or could not be read. Each has the member that the error names.
    private static readonly Dictionary<string, string> Refused = new()
    {
        ["EmptyEvents"] = "Event",
        ["EventsWithMembers"] = "Event",
        ["AbstractEvents"] = "Events|Dog",
        ["CountedEvents"] = "Event",
        ["SettableInterface"] = "Last|Placed",
        ["UnboundConstructor"] = "UnboundConstructor",
        ["FilteringGetter"] = "Sizes",
        ["ReversingGetter"] = "Steps",
        ["ScalingGetter"] = "Price",
        ["HiddenSum"] = "Sum",
        ["OtherFieldName"] = "Lines",
        ["OtherFlagName"] = "IsFrozen",
        ["SlicedBase"] = "Price",
        ["SlicedList"] = "Title",
        ["Folder"] = "Parent",
        ["Gated"] = "Gate",
        ["Waiting"] = "Result",
        ["ServiceField"] = "Order",
        ["EncodingField"] = "Text",
    };

    // A trimmed program cannot reach private setters and fields, so it accepts only these.
    private static readonly string[] NeedNoReflection =
    [
        "Settable", "Positional", "PublicField", "IncludedField", "DelegateField", "PrivateState", "Extended", "IgnoredEvents", "Computed", "Cached",
        "Expiring", "Alias", "LooseAlias", "FieldOfTwoMembers", "SharedSet", "SharedView",
    ];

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

    private static void Check<T>(string name, T sample, Mode mode)
    {
        var serializer = Of<T>(mode);
        var isRefused = Refused.ContainsKey(name) || (mode == Mode.Trimmed && !NeedNoReflection.Contains(name));
        foreach (var stored in Released[name]!.AsObject().Select(static release => release.Value!))
        {
            var error = Record.Exception(() => AssertHas(stored, RoundTrip(Encoding.UTF8.GetBytes(stored.ToJsonString()))));
            Assert.True(error is null || (isRefused && error is NotSupportedException && NamesAttribute(error)), $"{error}");
        }

        if (isRefused)
        {
            var error = Assert.Throws<NotSupportedException>(() => serializer.ToBytes(sample));
            Assert.True(NamesAttribute(error), error.Message);
            Assert.Matches(Refused.GetValueOrDefault(name, @"\w\.\w+ shows"), error.Message);
        }
        else
        {
            var written = serializer.ToBytes(sample).ToArray();
            AssertHas(Released[name]!["0.8"] ?? Released[name]!["0.6"], JsonNode.Parse(written));
            Assert.True(JsonNode.DeepEquals(JsonNode.Parse(written), RoundTrip(written)));
        }

        JsonNode? RoundTrip(byte[] json) => JsonNode.Parse(serializer.ToBytes(serializer.Deserialize(json)).Span);

        static bool NamesAttribute(Exception error) => error.Message.Contains("[Json", StringComparison.Ordinal);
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
        return mode == Mode.Reflection ? JsonValueSerializer<T>.ByReflection(null) : new(generated) { MayReflect = mode == Mode.Generated };
    }
}
