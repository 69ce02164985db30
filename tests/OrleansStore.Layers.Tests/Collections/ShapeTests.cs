using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Layers.Tests.Collections;

/// <summary>Programs with different types and JSON options share a collection.</summary>
[Trait("Category", "Quick")]
public sealed class ShapeTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    private enum State
    {
        Open,
        Paid,
    }

    [JsonConverter(typeof(OnlyNames))]
    private enum Priority
    {
        Low = 1,
        High = 2,
    }

    [Fact]
    public async Task OmittedMembers_CountAsTheProgramReadsThem()
    {
        await _store.WriteAsync("tickets/@doc/old", "{}");
        await _store.WriteAsync("tickets/@doc/partial", """{"Place":{},"Spare":{},"Lines":[{}],"Queue":null}""");

        var tickets = await _store.OpenCollectionAsync<Ticket>("tickets", indexes => indexes
            .Index("flat", each => each.IsArchived, each => each.State, each => each.Rank, each => each.Due)
            .Index("queue", each => each.Queue).Index("floor", each => each.Place.Floor).Index("spare", each => each.Spare!.Floor)
            .Index("line", each => each.Lines.Select(line => line.Floor)));

        Assert.Equal("old partial", await tickets.By("flat").Equal(false, State.Open, 5, null).IdsAsync());
        Assert.Equal(("old", "old partial"), (await tickets.By("queue").Equal("main").IdsAsync(), await tickets.By("floor").Equal(1).IdsAsync()));
        Assert.Equal(("partial", "partial"), (await tickets.By("spare").Equal(1).IdsAsync(), await tickets.By("line").Equal(1).IdsAsync()));
        Assert.Equal("old partial", await tickets.By("flat").Where(each => each.Place.Floor, 1).Where(each => each.Rank, atLeast: 5).IdsAsync());
    }

    [Fact]
    public async Task MembersWithoutAConstantDefault_FailTheirIndexes_UntilAMigration()
    {
        await _store.WriteAsync("orders/@doc/1", """{"Price":3,"Quantity":2}""");

        var orders = await _store.OpenCollectionAsync<Rich>("orders", indexes => indexes
            .Unique("key", each => each.Key).Index("day", each => each.Day).Index("net", each => each.Net)
            .Index("label", each => each.Labels).Index("total", each => each.Total).Index("price", each => each.Price));

        Assert.Equal(["price"], (await orders.GetIndexesAsync()).Where(index => index.State != IndexState.Failed).Select(index => index.Name));
        Assert.Equal((1, 0), (await orders.MigrateAsync(), await orders.MigrateAsync()));
        Assert.Equal(("1", "1"), (await orders.By("total").Equal(6).IdsAsync(), await orders.By("label").Equal("2 pieces").IdsAsync()));
        Assert.Equal("1", await orders.By("key").Equal((await orders.GetAsync("1"))!.Value.Key).IdsAsync());
    }

    [Fact]
    public async Task OptionsThatOmitDefaults_LoseNoDocument()
    {
        var orders = await OpenAsync<Rich>(
            new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault },
            indexes => indexes.Index("price", each => each.Price).Index("total", each => each.Total));

        await orders.PutAsync("1", new Rich(0, 0));
        await orders.UpdateAsync("1", order => order with { Quantity = 1 });

        Assert.Equal(("1", "1"), (await orders.By("price").LessThan(2).IdsAsync(), await orders.By("total").Equal(0).IdsAsync()));
    }

    [Fact]
    public async Task OlderProgram_CannotLeaveAComputedMemberStale()
    {
        var old = await _store.OpenCollectionAsync<Order>("orders");
        var current = await _store.OpenCollectionAsync<Rich>("orders", indexes => indexes.Index("total", order => order.Total));
        await current.PutAsync("1", new Rich(10, 1));

        var refusal = await Assert.ThrowsAsync<NotSupportedException>(async () => await old.UpdateAsync("1", order => order with { Quantity = 500 }));
        await Assert.ThrowsAsync<ArgumentException>(async () => await old.PutAsync("1", new Order(10, 500)));

        Assert.Contains("Total", refusal.Message);
        Assert.Equal(10, (await current.By("total").AtMost(100).FirstOrDefaultAsync())!.Value.Total);
    }

    [Fact]
    public async Task Versions_UpgradeOnRead_AndAMigrationShutsOutOlderPrograms()
    {
        var old = await _store.OpenCollectionAsync<Order>("orders", indexes => indexes.Index("quantity", order => order.Quantity));
        await old.PutAsync("1", new Order(5, 1));
        var current = await OpenThirdAsync();
        await current.PutAsync("2", new Priced(700, 1, "USD"));

        Assert.Equal(new Priced(500, 1, "EUR"), (await current.GetAsync("1"))!.Value);
        await Assert.ThrowsAsync<InvalidOperationException>(() => current.By("quantity").Where(order => order.Currency, "EUR").IdsAsync());
        await Assert.ThrowsAsync<IndexNotReadyException>(() => current.By("cents").IdsAsync());
        await Assert.ThrowsAsync<NotSupportedException>(async () => await old.UpdateAsync("2", order => order));
        Assert.Equal(1, await current.MigrateAsync());

        Assert.Equal("""{"Cents":500,"Quantity":1,"Currency":"EUR","$version":3}""", await _store.GetTextAsync("orders/@doc/1"));
        Assert.Equal("1", await (await OpenThirdAsync()).By("cents").Equal(500).IdsAsync());
        await Assert.ThrowsAsync<ArgumentException>(async () => await old.PutAsync("3", new Order(1, 1)));

        Task<DocumentCollection<Priced>> OpenThirdAsync() => _store.OpenCollectionAsync<Priced>("orders", indexes => indexes
            .Index("quantity", order => order.Quantity).Index("cents", order => order.Cents)
            .Version(2, json => json["Currency"] ??= "EUR")
            .Version(3, json =>
            {
                json["Cents"] = (int?)json["Price"] * 100;
                json.Remove("Price");
            }));
    }

    [Fact]
    public async Task FailedUpgrade_NamesItsDocument_AndTheOthersAreMigrated()
    {
        await _store.WriteAsync("orders/@doc/1", "{}");
        await _store.WriteAsync("orders/@doc/2", """{"price":2}""");
        var orders = await _store.OpenCollectionAsync<Order>("orders", indexes => indexes.Version(2, json => json["Price"] = (int)json["Price"]! + 1));

        Assert.Equal("1", (await Assert.ThrowsAsync<UnreadableDocumentException>(() => orders.MigrateAsync())).DocumentId);

        Assert.Equal("""{"price":3,"quantity":0,"$version":2}""", await _store.GetTextAsync("orders/@doc/2"));
        Assert.Equal("{}", await _store.GetTextAsync("orders/@doc/1"));
    }

    [Fact]
    public async Task PolymorphicDocuments_HaveVersions_WhichAnOlderProgramCanRead()
    {
        var current = await _store.OpenCollectionAsync<Payment>("payments", indexes => indexes.Version(2, compatibleWith: 1, _ => { }));
        await current.PutAsync("1", new Card(3));

        await current.UpdateAsync("1", payment => payment with { Amount = 4 });

        Assert.Equal(new Card(4), (await (await _store.OpenCollectionAsync<Payment>("payments")).GetAsync("1"))!.Value);
    }

    [Fact]
    public async Task Update_IsNotUndone_ByAMemberThatIsOnlyRead()
    {
        await _store.WriteAsync("items/@doc/1", """{"Price":5}""");
        var items = await _store.OpenCollectionAsync<Item>("items");

        await items.UpdateAsync("1", item => item with { Cents = 900 });

        Assert.Equal(900, (await items.GetAsync("1"))!.Value.Cents);
    }

    [Fact]
    public async Task Update_UsesTheEncoderOfTheProgram()
    {
        var orders = await OpenAsync<Priced>(new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }, indexes => indexes.Version(2, _ => { }));
        await _store.WriteAsync("orders/@doc/1", """{"Currency":"рубль","Note":"я"}""");

        await orders.UpdateAsync("1", order => order with { Cents = 1 });

        Assert.Equal("""{"Cents":1,"Quantity":0,"Currency":"рубль","Note":"я","$version":2}""", await _store.GetTextAsync("orders/@doc/1"));
    }

    [Fact]
    public async Task MembersOfOneElement_StayTogether()
    {
        var tickets = await _store.OpenCollectionAsync<Ticket>(
            "tickets", indexes => indexes.Index("line", each => each.Lines.Select(line => line.Room), each => each.Lines.Select(line => line.Floor)));

        await tickets.PutAsync("1", new Ticket { Lines = [new("a", 1), new("b", 2)] });

        Assert.Equal(("", "1"), (await tickets.By("line").Equal("a", 2).IdsAsync(), await tickets.By("line").Equal("b", 2).IdsAsync()));
    }

    [Fact]
    public async Task KindOfAConverter_IsThatOfItsOutput_OrItIsRefused()
    {
        var orders = await _store.OpenCollectionAsync<Converted>(
            "orders", indexes => indexes.Index("all", each => each.Customer, each => each.Priority, each => each.Placed));
        var time = DateTimeOffset.UnixEpoch.AddYears(50);

        await orders.PutAsync("1", new Converted(new(7), Priority.High, time, default));

        Assert.Equal("1", await orders.By("all").Equal(new CustomerId(7), Priority.High).GreaterThan(time.AddDays(-1)).IdsAsync());
        await Assert.ThrowsAsync<ArgumentException>(() => _store.OpenCollectionAsync<Converted>("orders", indexes => indexes.Index("day", each => each.Day)));
    }

    [Fact]
    public async Task NamesOfAnEnum_MatchInAnyCase()
    {
        var tickets = await OpenAsync<Ticket>(new() { Converters = { new JsonStringEnumConverter() } }, indexes => indexes.Index("state", each => each.State));

        await tickets.PutAsync("1", new Ticket(State: State.Paid));
        await _store.WriteAsync("orders/@doc/2", """{"State":"paid"}""");

        Assert.Equal("1 2", await tickets.By("state").Equal(State.Paid).IdsAsync());
    }

    [Fact]
    public async Task PreservedReferences_AreRefused_IfTheCollectionHasAnIndex()
    {
        var options = new JsonSerializerOptions { ReferenceHandler = ReferenceHandler.Preserve };
        var writer = await OpenAsync<Item>(options, _ => { });
        await writer.PutAsync("1", new Item());

        await Assert.ThrowsAsync<ArgumentException>(() => OpenAsync<Item>(options, indexes => indexes.Index("cents", item => item.Cents)));
        await _store.OpenCollectionAsync<Priced>("orders", indexes => indexes.Index("cents", item => item.Cents));

        await Assert.ThrowsAsync<NotSupportedException>(async () => await writer.PutAsync("2", new Item()));
    }

    private Task<DocumentCollection<T>> OpenAsync<T>(JsonSerializerOptions options, Action<IndexBuilder<T>> indexes)
        where T : class => _store.OpenCollectionAsync("orders", _store.GetJsonTypeInfo<T>(options), indexes);

    private sealed record Place(string? Room = null, int Floor = 1);

    private sealed record Ticket(bool IsArchived = false, State State = State.Open, int Rank = 5, DateOnly? Due = null, Place? Spare = null)
    {
        public string? Queue { get; init; } = "main";

        public Place Place { get; init; } = new();

        public List<Place> Lines { get; init; } = [];
    }

    private sealed record Order(int Price, int Quantity);

    private sealed record Priced(int Cents, int Quantity, string Currency);

    private sealed record Rich(int Price, int Quantity)
    {
        public Guid Key { get; init; } = Guid.NewGuid();

        public DateTime Day { get; init; } = DateTime.Today;

        public int Net { get; init; } = Price * 2;

        public int Total => Price * Quantity;

        public string[] Labels => [$"{Quantity} pieces"];
    }

    private sealed record Item
    {
        public int Cents { get; set; }

        public decimal Price { init => Cents = (int)(value * 100); }
    }

    [JsonDerivedType(typeof(Card), "card")]
    private abstract record Payment(int Amount);

    private sealed record Card(int Amount) : Payment(Amount);

    private sealed record Converted(
        CustomerId Customer, Priority Priority, [property: JsonConverter(typeof(UnixSeconds))] DateTimeOffset Placed,
        [property: JsonConverter(typeof(DayFirst))] DateOnly Day);

    [JsonConverter(typeof(AsNumber))]
    private readonly record struct CustomerId(int Number);

    private sealed class OnlyNames() : JsonStringEnumConverter(allowIntegerValues: false);

    private sealed class AsNumber : JsonConverter<CustomerId>
    {
        public override CustomerId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetInt32());

        public override void Write(Utf8JsonWriter writer, CustomerId value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Number);
    }

    private sealed class UnixSeconds : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            DateTimeOffset.FromUnixTimeSeconds(reader.GetInt64());

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.ToUnixTimeSeconds());
    }

    private sealed class DayFirst : JsonConverter<DateOnly>
    {
        public override DateOnly Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            DateOnly.ParseExact(reader.GetString()!, "dd.MM.yyyy");

        public override void Write(Utf8JsonWriter writer, DateOnly value, JsonSerializerOptions options) => writer.WriteStringValue($"{value:dd.MM.yyyy}");
    }
}
