using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>A typed get returns what a typed put stored, or the error names the member.</summary>
[Trait("Category", "Unit")]
public sealed partial class JsonRoundTripTests
{
    private const string CartJson = """{"Lines":["tea"],"Prices":{"a":1},"Notes":["n"],"Sizes":[2],"Day":"Friday","Paid":5,"Count":1,"Id":"x"}""";

    [Fact]
    public void MembersWithoutAPublicSetter_AreRestored_WithAnyOptions()
    {
        JsonValueSerializer<Cart>[] serializers =
        [
            Of<Cart>(), Of<Cart>(new()), new(Generated.Default.Cart),
            Of<Cart>(new() { PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate }),
        ];

        Assert.All(serializers, serializer => Assert.Equal(CartJson, Write(Read(CartJson, serializer), serializer)));
        Assert.Equal($"[{CartJson}]", Write(Read<List<Cart>>($"[{CartJson}]")));
    }

    [Fact]
    public void RestoredCollection_KeepsItsComparer() => Assert.Equal(1, Read<Cart>(CartJson).Prices["A"]);

    [Fact]
    public void ViewOfAPrivateList_IsRefused_BecauseAReadWouldDetachIt() =>
        Assert.Contains("Ledger.View", Assert.Throws<NotSupportedException>(() => Read<Ledger>("""{"View":[7]}""")).Message);

    [Fact]
    public void FieldsAndTuples_AreStored_WithTheOptionsOfTheWeb() =>
        Assert.Equal("""{"item1":1,"item2":"a"}""", Write((1, "a"), Of<(int, string)>(JsonSerializerOptions.Web)));

    [Fact]
    public void FieldsStructsAndStacks_MakeTheRoundTrip()
    {
        Assert.Equal((1, "a"), Read<(int, string)>(Write((1, "a"))));
        Assert.Equal(3, Read<Money>(Write(new Money(3))).Cents);
        Assert.Equal(3, Read<Money?>(Write<Money?>(new Money(3)))?.Cents);
        Assert.Equal([3, 2, 1], Read<Stack<int>>(Write(new Stack<int>([1, 2, 3]))));
    }

    [Fact]
    public void ComputedMembers_AreWritten_AndTheirStoredValuesIgnored()
    {
        var read = Read<Computed>("""{"Name":"ada","Upper":"stale","Random":5}""");

        Assert.StartsWith("""{"Name":"ada","Upper":"ADA","Random":""", Write(read));
    }

    [Fact]
    public void StateThatCannotBeReadBack_IsRefused_WithItsMember()
    {
        var hidden = new Hidden();
        hidden.Add(2);

        Assert.Contains("Hidden.Sum", Assert.Throws<NotSupportedException>(() => Write(new[] { hidden })).Message);
        var item = new StoreItem(StoreKey.FromText("carts/1"), Revision.None, """{"Name":[1234]}"""u8.ToArray(), 15, "application/json");
        Assert.Matches(@"carts/1.*\$\.Name", Assert.Throws<FormatException>(() => item.AsJson<Computed>()).Message);
    }

    [Fact]
    public void OptionsOfTheWriter_Apply_AndAByteOrderMarkIsSkipped()
    {
        var options = new JsonSerializerOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, WriteIndented = true, NewLine = "\n" };

        Assert.Equal("[\n  \"Чай\"\n]", Write(["Чай"], Of<string[]>(options)));
        Assert.Equal(3, Read<int>("\uFEFF3"));
    }

    [Fact]
    public void Projections_AreWritten_AlthoughTheyAreReadAsOtherTypes()
    {
        List<int> sizes = [2, 1];

        Assert.Equal("[1,2]", Write(sizes.Order()));
        Assert.Equal("[2,1]", Write(sizes.AsReadOnly()));
        Assert.Equal("""{"Sizes":[1,2]}""", Write(new { Sizes = sizes.Order() }));
    }

    [Fact]
    public void ContextThatOnlyWrites_KeepsWorking() =>
        Assert.Equal("""{"Count":3}""", Write(new Counter(3), new JsonValueSerializer<Counter>(WriteOnly.Default.Counter)));

    [Fact]
    public void Item_HasItsKeyAsText_AndItsRevisionAsANumber()
    {
        var (item, binary) = (new StoreItem<int>(StoreKey.FromText("orders/17"), new Revision(5), 3), new StoreKey(new NamespaceId(7), new byte[] { 0xFF }));

        Assert.StartsWith("""{"key":"orders/17","revision":5,"value":3""", JsonSerializer.Serialize(item, JsonSerializerOptions.Web));
        Assert.Equal(item, Read<StoreItem<int>>(Write(item)));
        Assert.Equal([binary, default], Read<StoreKey[]>(Write<StoreKey[]>([binary, default])));
        Assert.Equal(item.Revision, Read<Revision>("""{"value":5}"""));
    }

    private static JsonValueSerializer<T> Of<T>(JsonSerializerOptions? options = null) => JsonValueSerializer<T>.ByReflection(options);

    private static T Read<T>(string json, JsonValueSerializer<T>? serializer = null) => (serializer ?? Of<T>()).Deserialize(Encoding.UTF8.GetBytes(json));

    private static string Write<T>(T value, JsonValueSerializer<T>? serializer = null) => Encoding.UTF8.GetString((serializer ?? Of<T>()).ToBytes(value).Span);

    private readonly struct Money(int cents)
    {
        public int Cents => cents;
    }

    private class Entity
    {
        public string Id { get; } = $"{Guid.NewGuid()}";
    }

    private sealed class Cart : Entity
    {
        private readonly List<string> _notes = [];

        public List<string> Lines { get; } = ["initial"];

        public Dictionary<string, int> Prices { get; } = new(StringComparer.OrdinalIgnoreCase);

        public ReadOnlyCollection<string> Notes => _notes.AsReadOnly();

        public ImmutableArray<int> Sizes { get; } = [];

        [JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))]
        public DayOfWeek Day { get; }

        public int Paid { get; private set; }

        public int Count => Lines.Count;

        public void Pay(int sum) => Paid += sum;
    }

    private sealed class Computed
    {
        public string Name { get; set; } = "";

        public string Upper => Name.ToUpperInvariant();

        public string Random => $"{Name}{Guid.NewGuid()}";
    }

    private sealed class Ledger
    {
        private readonly List<int> _payments = [];

        public Ledger() => View = _payments.AsReadOnly();

        public IReadOnlyList<int> View { get; }
    }

    private sealed class Hidden
    {
        private readonly List<int> _amounts = [];

        public int Sum => _amounts.Sum();

        public void Add(int amount) => _amounts.Add(amount);
    }

    [JsonSerializable(typeof(Cart))]
    private sealed partial class Generated : JsonSerializerContext;

    [JsonSerializable(typeof(Counter), GenerationMode = JsonSourceGenerationMode.Serialization)]
    private sealed partial class WriteOnly : JsonSerializerContext;
}
