using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>Omitted defaults and unions are read as they were written, or the write throws.</summary>
[Trait("Category", "Unit")]
public sealed partial class WholeValueTests
{
    private static readonly JsonSerializerOptions NoDefaults = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault };
    private static readonly JsonSerializerOptions NoNulls = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    [Fact]
    public void OmittedDefault_IsStored_IfAReadWouldReplaceIt()
    {
        Assert.Equal("""{"IsActive":false,"Name":"x"}""", Store(new Account { IsActive = false }, NoDefaults));
        Assert.Equal("""{"IsActive":true,"Name":null,"Logins":0}""", Store(new Account { Name = null }, NoNulls));
        Assert.Equal("""{"Seats":0}""", Store(new Plan { Seats = 0 }));
        Assert.Equal("""{"Seats":0}""", Store(new Trial { Seats = 0 }));
        Assert.Equal("""{"By":{"IsOn":false}}""", Store(new Payment<Switch>(new(false)), NoDefaults));
        Assert.Equal("""{"Max":3,"Left":0}""", Store(new Stock(3) { Left = 0 }, NoDefaults));
        var generated = new JsonValueSerializer<Account>(WholeJson.Default.Account);
        Assert.False(generated.Deserialize(generated.Serialize(new Account { IsActive = false })).IsActive);
    }

    [Fact]
    public void OmittedDefault_StaysOmitted_IfAReadRestoresIt()
    {
        Assert.Equal("""{"IsActive":true,"Name":"x"}""", Store(new Account(), NoDefaults));
        Assert.Equal("{}", Store(new Stock(0), NoDefaults));
    }

    [Fact]
    public void Union_IsStored()
    {
        Assert.Equal("17", Store(new Reference(17)));
        Assert.Equal("""{"By":"a"}""", Store(new Payment<Reference>("a")));
        Assert.Equal("""{"By":17}""", Store(new Payment<Reference?>(new Reference(17))));
        Assert.Equal("""{"By":{"Number":"4111"}}""", Store(new Payment<Method>(new Card("4111"))));
        Assert.Equal("""{"By":5}""", Store(new Payment<Delay>(5)));
        Assert.Equal("""{"By":"00:00:05"}""", Store(new Payment<Delay>(TimeSpan.FromSeconds(5))));
        var generated = new JsonValueSerializer<Payment<Reference>>(WholeJson.Default.PaymentReference);
        Assert.Equal(new Payment<Reference>(17), generated.Deserialize(generated.Serialize(new(17))));
    }

    [Fact]
    public void Union_ThatWouldNotBeReadAsItsCase_IsRefused()
    {
        Assert.Throws<NotSupportedException>(() => Store(new Vague(new Card("4111"))));
        Assert.Throws<NotSupportedException>(() => Store(new List<Vague> { new Card("4111") }));
        Assert.Contains("Transfer", Assert.Throws<NotSupportedException>(() => Store(new Misread(new Transfer("DE")))).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, """{"by":{"number":"5500","bank":"x"}}""")]
    [InlineData(true, """{"by":{"iban":"DE"}}""")]
    public void UpdateOfAUnion_KeepsUnknownMembers_OnlyInTheSameCase(bool changesCase, string expected)
    {
        var updated = new Payment<Method>(changesCase ? new Method(new Transfer("DE")) : new Method(new Card("5500")));

        var json = JsonValueSerializer<Payment<Method>>.ByReflection(null).ToBytes(updated, """{"by":{"number":"4111","bank":"x"}}"""u8.ToArray());

        Assert.Equal(expected, Encoding.UTF8.GetString(json.Span));
    }

    private static string Store<T>(T value, JsonSerializerOptions? options = null)
    {
        var serializer = JsonValueSerializer<T>.ByReflection(options);
        var json = serializer.Serialize(value);
        Assert.Equal(value, serializer.Deserialize(json));
        return Encoding.UTF8.GetString(json);
    }

    private sealed record Account
    {
        public bool IsActive { get; init; } = true;

        public string? Name { get; init; } = "x";

        public int Logins { get; init; }
    }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    private sealed record Plan
    {
        public int Seats { get; init; } = 5;
    }

    private sealed record Trial
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Seats { get; init; } = 5;
    }

    private sealed record Switch(bool IsOn = true);

    private sealed record Stock(int Max)
    {
        public int Left { get; init; } = Max;
    }

    private sealed record Payment<T>(T By);

    private sealed record Card(string Number);

    private sealed record Transfer(string Iban);

    private union Reference(int, string);

    private union Delay(int, TimeSpan);

    private union Vague(Card, Transfer);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    private union Method(Card, Transfer);

    [JsonUnion(TypeClassifier = typeof(AlwaysCard))]
    private union Misread(Card, Transfer);

    private sealed class AlwaysCard : JsonTypeClassifierFactory
    {
        public override bool CanClassify(JsonTypeClassifierContext context) => true;

        public override JsonTypeClassifier CreateJsonClassifier(JsonTypeClassifierContext context, JsonSerializerOptions options) =>
            static (ref _) => typeof(Card);
    }

    [JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
    [JsonSerializable(typeof(Account)), JsonSerializable(typeof(Payment<Reference>))]
    private sealed partial class WholeJson : JsonSerializerContext;
}
