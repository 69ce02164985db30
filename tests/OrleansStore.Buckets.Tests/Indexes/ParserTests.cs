using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Tests.Indexes;

/// <summary>Replicas read paths, values and schemas while they apply a command, so no bytes may make them throw.</summary>
public sealed class ParserTests
{
    private static readonly string[] Names = ["a", "b", "é"];
    private static readonly string[] Texts = ["", "x", "X", "\0", "ß", "😀", "12", "2027-01-05", "01:02:03"];
    private static readonly string[] Fragments = ["\\ud800", "\"", "{", "]", "1e9999", "null", "\\u0000", ",", "-", "[[[[", "\"a\":"];

    [Fact]
    public void Path_FindsTheValuesOfAModel_HoweverTheDocumentIsWritten() => Seeds.ForEach(3000, static seed =>
    {
        var random = new TestRandom(seed);
        var (document, path) = (DrawObject(random, depth: 3), DrawPath(random));
        var index = new IndexValues(new IndexDefinition("i", [new IndexMember([.. path], ValueKind.Text)], IsUnique: false, IgnoresCase: false));
        var expected = Follow(document, path)?.Select(static text => text is null ? [ValueCodec.NullTag] : ValueCodec.EncodeText(text, ignoresCase: false))
            .Select(static value => Convert.ToHexString([.. value, 0])).Distinct() ?? [];
        var indented = document.ToJsonString(new JsonSerializerOptions { WriteIndented = true, NewLine = "\r\n" });

        Assert.All(
            [document.ToJsonString(), $"\uFEFF{indented}\n", indented.Replace("\"a\":", "\"A\":", StringComparison.Ordinal)],
            json => Assert.Equal(expected, index.Of(Encoding.UTF8.GetBytes(json)).Select(static values => Convert.ToHexString(values))));
    });

    [Fact]
    public void DamagedDocument_HasValuesWithinTheLimits_OrNone() => Seeds.ForEach(5000, static seed =>
    {
        var random = new TestRandom(seed);
        var index = new IndexValues(DrawIndex(random, "i"));
        var values = index.Of(Damage(random, Encoding.UTF8.GetBytes(DrawObject(random, depth: 3).ToJsonString())));

        Assert.InRange(values.Count, 0, IndexLimits.MaxEntries);
        Assert.All(values, each => Assert.Equal(index.Definition.Members.Length, each.AsSpan().Count((byte)0)));
    });

    [Fact]
    public void Schema_IsReadAsItWasWritten_AndADamagedOneIsReadOrRefused() => Seeds.ForEach(3000, static seed =>
    {
        var random = new TestRandom(seed);
        var bytes = new CollectionSchema([.. Names[..random.Below(3)].Select(name => DrawIndex(random, name))], 1 + random.Below(3)).Encode();
        Assert.Equal(bytes, CollectionSchema.Parse(bytes)!.Encode());

        CollectionSchema? damaged = null;
        if (Record.Exception(() => damaged = CollectionSchema.Parse(Damage(random, bytes))) is { } failure)
        {
            Assert.Equal(ErrorCode.BadRequest, Assert.IsType<StoreException>(failure).Code);
        }

        Assert.Equal(damaged?.Encode(), damaged is null ? null : CollectionSchema.Parse(damaged.Encode())!.Encode());
    });

    [Fact]
    public void Times_AreReadAsTheRuntimeWritesThem() => Seeds.ForEach(3000, static seed =>
    {
        var random = new TestRandom(seed);
        var utc = new DateTimeOffset(TimeSpan.TicksPerDay + (long)(random.Next() % (ulong)(DateTime.MaxValue.Ticks - (2 * TimeSpan.TicksPerDay))), default);
        var duration = new TimeSpan(unchecked((long)random.Next()) >> random.Below(60));

        Assert.Equal(utc.UtcTicks, TimeText.ParseInstant($"{utc.ToOffset(TimeSpan.FromMinutes(random.Below(1681) - 840)):O}"));
        Assert.Equal(utc.UtcTicks, TimeText.ParseInstant(JsonSerializer.SerializeToElement(utc.UtcDateTime).GetString()!));
        Assert.Equal(utc.Date.Ticks, TimeText.ParseInstant(utc.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)));
        Assert.Equal(duration.Ticks, TimeText.ParseDuration($"{duration:c}"));
    });

    [Theory]
    [InlineData("2027-02-29")]
    [InlineData("0000-01-01")]
    [InlineData("2027-01-05T24:00")]
    [InlineData("2027-01-05\n")]
    [InlineData("٢٠٢٧-01-05")]
    public void OtherTexts_AreNoTimes(string text) => Assert.Null(TimeText.ParseInstant(text));

    [Fact]
    public void Folding_KeepsTheLengthOfEveryCharacter_AndIsIdempotent()
    {
        var all = string.Concat(Enumerable.Range(0, 0x20000).Where(Rune.IsValid).Select(char.ConvertFromUtf32));
        var folded = CaseFolding.Fold(all);

        Assert.Equal(all.EnumerateRunes().Select(static rune => rune.IsBmp), folded.EnumerateRunes().Select(static rune => rune.IsBmp));
        Assert.Equal(folded, CaseFolding.Fold(folded));
    }

    /// <summary>Returns the texts at a path; null if the document has another shape there.</summary>
    private static List<string?>? Follow(JsonNode? node, string[] path) => (node, path) switch
    {
        (null, _) or (JsonArray { Count: 0 }, [IndexMember.Elements, ..]) => [null],
        (JsonValue value, []) when value.TryGetValue<string>(out var text) => [text],
        (JsonArray array, [IndexMember.Elements, .. var rest]) => array.Select(element => Follow(element, rest)).ToList() is var parts && parts.Contains(null)
            ? null
            : [.. parts.SelectMany(static part => part!)],
        (JsonObject members, [not IndexMember.Elements and var name, .. var rest]) => Follow(members[name], rest),
        _ => null,
    };

    private static string[] DrawPath(TestRandom random) =>
        [random.Pick(Names), .. Enumerable.Range(0, random.Below(3)).Select(_ => random.Chance(50) ? IndexMember.Elements : random.Pick(Names))];

    private static IndexDefinition DrawIndex(TestRandom random, string name) => new(
        name,
        [.. Enumerable.Range(0, 1 + random.Below(IndexLimits.MaxMembers))
            .Select(_ => new IndexMember([.. DrawPath(random)], random.Pick(Enum.GetValues<ValueKind>())) { IsRequired = random.Chance(10) })],
        random.Chance(50),
        random.Chance(50));

    private static JsonObject DrawObject(TestRandom random, int depth) =>
        new(Names.Where(_ => random.Chance(80)).Select(name => KeyValuePair.Create(name, Draw(random, depth - 1))));

    private static JsonNode? Draw(TestRandom random, int depth) => random.Below(depth > 0 ? 10 : 6) switch
    {
        0 => null,
        1 => random.Below(100),
        < 6 => random.Pick(Texts),
        < 8 => new JsonArray([.. Enumerable.Range(0, random.Below(4)).Select(_ => Draw(random, depth - 1))]),
        _ => DrawObject(random, depth),
    };

    private static byte[] Damage(TestRandom random, byte[] bytes)
    {
        var at = random.Below(bytes.Length);
        var inserted = random.Chance(70) ? Encoding.UTF8.GetBytes(random.Pick(Fragments)) : random.Bytes(random.Below(2));
        return [.. bytes[..at], .. inserted, .. bytes[Math.Min(bytes.Length, at + random.Below(4))..]];
    }
}
