using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Http.Tests.Collections;

/// <summary>The readers of collections read what the writers write, and refuse damaged text with their declared exceptions.</summary>
[Trait("Category", "Property")]
public sealed class CollectionJsonTests
{
    private const int Seeds = 300;
    private const int Mutations = 12;

    private static readonly string[] Texts = ["a", "Email", "a/b", "é\"\\\n", "{tenant}", "😀", "\0"];
    private static readonly string[] Values = ["null", "true", "-0.10", "123456789012345678901234567890", "1e400", "\"\"", "\"a\\u0062\"", "\"\\ud800\""];
    private static readonly string[] Pieces = ["null", "{}", "[]", "\"", "0", "-1", "1e99", ",", ":", "\"\\udc00\"", "[[[[[[[[[", "\"path\":1,"];

    [Fact]
    public void Query_IsReadAsItWasWritten() => Check(QueryOf, QueryJson.Write, static body => QueryJson.Read(body));

    [Fact]
    public void Change_IsReadAsItWasWritten() => Check(ChangeOf, CollectionJson.WriteChange, static body => CollectionJson.ReadChange(body));

    [Fact]
    public void Page_IsReadAsItWasWritten() => Check(PageOf, Write, static body => PageJson.Read(body), isAnswer: true);

    [Fact]
    public void Collections_AreReadAsTheyWereWritten() => Check(
        static random => new CollectionPage(Some(random, 3, StatusOf), Maybe(random, Pick(random, Texts))),
        static page => ContractJson.Write(CollectionJson.ToAnswer(page)), static body => CollectionJson.ReadPage(body), isAnswer: true);

    [Fact]
    public void Differences_AreReadAsTheyWereWritten() => Check(
        static random => new IndexDifferences(Some(random, 3, ProblemOf), Some(random, 3, ProblemOf), Maybe(random, "next")),
        static page => ContractJson.Write(CollectionJson.ToAnswer(page)), static body => CollectionJson.ReadDifferences(body), isAnswer: true);

    [Fact]
    public void Page_CarriesTheDeepestDocument_WithoutItsByteOrderMark()
    {
        var deep = Encoding.UTF8.GetBytes($"{{\"a\":{new string('[', IndexLimits.MaxDepth - 1)}{new string(']', IndexLimits.MaxDepth - 1)}}}");

        var page = PageJson.Read(Write(new IndexPage([RecordOf([0xFF], [.. Encoding.UTF8.Preamble, .. deep])], null)));

        Assert.Equal(deep, Assert.Single(page.Documents).Value.ToArray());
    }

    [Theory]
    [InlineData("""{"path":["a"],"equal":"1"}""", "text")]
    [InlineData("""{"path":["a"],"anyOf":[null,1]}""", "number")]
    [InlineData("""{"path":["a"],"equal":false}""", "boolean")]
    [InlineData("""{"path":["a"],"startsWith":"1"}""", "text")]
    [InlineData("""{"path":["a"],"atMost":"2026-01-01","kind":"time"}""", "time")]
    public void Filter_TakesItsKindFromItsValues_UnlessItHasOne(string json, string kind) =>
        Assert.Equal(kind, IndexJson.NameOf(QueryJson.ReadFilter(JsonElement.Parse(json)).Member.Kind));

    private static void Check<T>(Func<Random, T> create, Func<T, byte[]> write, Func<byte[], T> read, bool isAnswer = false)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var original = create(random);
            var body = write(original);
            Assert.Equal((seed, Dump(original)), (seed, Dump(read(body))));
            for (var i = 0; i < Mutations; i++)
            {
                var at = random.Next(body.Length);
                byte[] piece = random.Next(3) == 0 ? [(byte)random.Next(256)] : Encoding.UTF8.GetBytes(Pick(random, Pieces));
                byte[] damaged = [.. body[..at], .. piece, .. body[Math.Min(body.Length, at + random.Next(6))..]];
                var error = Record.Exception(() => read(damaged));
                var isDeclared = isAnswer ? error is JsonException : error is MalformedJsonException or StoreException { Code: ErrorCode.BadRequest };
                Assert.True(error is null || isDeclared, $"Seed {seed}: {Encoding.UTF8.GetString(damaged)} throws {error}");
            }
        }
    }

    // Shows every property, so that a member which both the writer and the reader omit is noticed.
    private static string Dump(object? value) => value switch
    {
        null or ImmutableArray<JsonElement> { IsDefault: true } => "none",
        JsonElement json => json.GetRawText(),
        ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
        Guard guard => $"{guard.Kind} {guard.Key} {guard.Field} {guard.Operator} {guard.Number} {Dump(guard.Revisions)}",
        System.Collections.IEnumerable items and not string => $"[{string.Join(", ", items.Cast<object>().Select(Dump))}]",
        string or ValueType or RecordOwner => $"'{value}'",
        _ => $"{{{string.Join(", ", value.GetType().GetProperties().Select(property => $"{property.Name}={Dump(property.GetValue(value))}"))}}}",
    };

    private static byte[] Write(IndexPage page) => IndexJson.Encode(writer =>
    {
        PageJson.WriteStart(writer);
        page.Documents.ToList().ForEach(document => PageJson.WriteDocument(writer, document));
        PageJson.WriteEnd(writer, page);
    });

    private static IndexQuery QueryOf(Random random) => new(Pick(random, Texts))
    {
        Equal = Some(random, 3, static random => Some(random, 3, ValueOf)),
        Range = Maybe(random, BoundsOf(random)),
        Where = Some(random, 2, static random => new DocumentFilter(
            MemberOf(random) with { IsRequired = false }, BoundsOf(random) with { AnyOf = IsSet(random) ? Some(random, 3, ValueOf) : default })),
        IsDescending = IsSet(random),
        Limit = random.Next(1, ScanRequest.MaxLimit + 1),
        Cursor = Maybe(random, "cursor"),
        Counts = IsSet(random),
        IsGuarded = IsSet(random),
    };

    private static ValueCondition BoundsOf(Random random)
    {
        var bounds = random.Next(1, 32);
        var prefix = bounds >= 16 ? Pick(random, Texts) : null;
        return new() { GreaterThan = Bound(1), AtLeast = Bound(2), LessThan = Bound(4), AtMost = Bound(8), StartsWith = prefix };

        JsonElement? Bound(int bit) => (bounds & bit) == 0 ? null : JsonElement.Parse(Pick(random, Values[1..]));
    }

    private static CollectionChange ChangeOf(Random random) => new()
    {
        Creates = IsSet(random),
        Declare = Some(random, 3, IndexOf),
        MinVersion = random.Next(3),
        Rebuild = Maybe(random, "a"),
        Drop = Maybe(random, "b"),
    };

    private static IndexDefinition IndexOf(Random random) =>
        new($"i{random.Next()}", Some(random, 3, MemberOf).Add(MemberOf(random)), IsSet(random), IsSet(random));

    private static IndexMember MemberOf(Random random) => random.Next(3) is var rule && rule == 0
        ? new([Pick(random, Texts)], ValueKind.Number) { Default = JsonElement.Parse("1.50") }
        : new([Pick(random, Texts), IndexMember.Elements], Pick(random, Enum.GetValues<ValueKind>())) { IsRequired = rule == 1, IgnoresCase = IsSet(random) };

    private static CollectionStatus StatusOf(Random random) => new(Pick(random, Texts), (ulong)random.NextInt64(), random.Next(1, 9), Some(random, 3, InfoOf))
    {
        IsPreparing = IsSet(random),
        IsSettled = IsSet(random),
        Progress = (random.Next(3), random.Next(3)),
        Stall = Maybe(random, "stall"),
    };

    private static IndexInfo InfoOf(Random random)
    {
        var phase = (IndexPhase)random.Next((int)IndexPhase.Building, (int)IndexPhase.Dropped + 1);
        return new(IndexOf(random) with { Generation = random.Next(1, 9), IsDropped = phase == IndexPhase.Dropped }, phase, Some(random, 2, ProblemOf));
    }

    private static DocumentProblem ProblemOf(Random random) => new(Pick(random, Texts), Pick(random, Texts));

    private static IndexPage PageOf(Random random)
    {
        var key = CollectionName.DocumentOf("c"u8, Encoding.UTF8.GetBytes(Pick(random, Texts)));
        Guard?[] guards =
        [
            null, Guard.Compare(key, CompareField.Revision, CompareOperator.Equal, 7), Guard.Compare(key, CompareField.Holders, CompareOperator.Equal, 0),
            Guard.Compare(key, CompareField.Schema, CompareOperator.Less, 9),
        ];
        return new(Some(random, 3, DocumentOf), Maybe(random, "cursor")) { Count = IsSet(random) ? random.NextInt64() : null, Guard = Pick(random, guards) };
    }

    private static StoreRecord DocumentOf(Random random) =>
        RecordOf([(byte)random.Next(256), .. "/é"u8], Encoding.UTF8.GetBytes($"{{ \"key\":\n[{Pick(random, Values)}, {{\"document\":{{}}}}] }}")) with
        {
            ModifyRevision = new Revision((ulong)random.NextInt64(1, long.MaxValue)),
            ExpiresAt = IsSet(random) ? new WallTime(random.Next()) : null,
            Owner = IsSet(random) ? new LeaseId((ulong)random.Next(1, 99)).Owner : null,
        };

    private static StoreRecord RecordOf(byte[] id, byte[] value) => new()
    {
        Key = CollectionName.DocumentOf("c"u8, id),
        Value = value,
        ValueBytes = value.Length,
        CreateRevision = Revision.None,
        ModifyRevision = new Revision(1),
        Version = 0,
    };

    private static JsonElement ValueOf(Random random) => JsonElement.Parse(Pick(random, Values));

    private static bool IsSet(Random random) => random.Next(2) == 0;

    private static T Pick<T>(Random random, T[] choices) => choices[random.Next(choices.Length)];

    private static T? Maybe<T>(Random random, T value)
        where T : class => IsSet(random) ? value : null;

    private static ImmutableArray<T> Some<T>(Random random, int most, Func<Random, T> create) =>
        [.. Enumerable.Range(0, random.Next(most + 1)).Select(_ => create(random))];
}
