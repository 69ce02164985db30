using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansStore.Cli.Documents;

namespace OrleansStore.Cli.Tests.Documents;

[Trait("Category", "Unit")]
public sealed class DocumentSplitterTests
{
    private static readonly string[] Texts = ["", "}", "],[", "\"", "\\", "a\n{", "é 😀"];

    [Theory]
    [InlineData("{\"a\":1}\r\n\r\n{\"a\":2}", """1 {"a":1}|3 {"a":2}""")]
    [InlineData("{\"a\":1},\r\uFEFF{\"a\":2}\r", """1 {"a":1}|2 {"a":2}""")]
    [InlineData("{\"a\":[1,\n{\"a\":2}\n", """1 {"a":[1|2 {"a":2}""")]
    [InlineData("{\"a\":\"cut\n{\"a\":2}\n", """1 {"a":"cut|2 {"a":2}""")]
    [InlineData("{\"a\":1},\"b\":2}\n{}", """1 {"a":1},"b":2}|2 {}""")]
    [InlineData("[{\"a\":1},5,{\"a\":x},{},]\n[{}]", """1 {"a":1}|1 5|1 {"a":x}|1 {}|2 {}""")]
    [InlineData("[\n {\"a\":1,\n {\"a\":2}\n]", """2 {"a":1|3 {"a":2}""")]
    [InlineData("[{},\n{}", "1 {}|2 {}|2 the array has no closing ], so the file may be truncated")]
    [InlineData("{\"a\":\"0123456789012345678901234567890\"}\n{}", "1 it has more than 30 bytes|2 {}")]
    public void Mistake_AffectsOnlyItsOwnDocument(string file, string expected) => Assert.Equal(
        expected,
        string.Join('|', Split(file, new Random(1), maxBytes: 30)
            .Select(static each => $"{each.Line} {each.Problem}{Encoding.UTF8.GetString(each.Text.Span)}")));

    [Fact, Trait("Category", "Property")]
    public void ValidFile_InAnyLayout_GivesItsDocuments()
    {
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var documents = Enumerable.Range(0, random.Next(5)).Select(_ => ObjectOf(random, depth: 3)).ToArray();
            var newLine = seed % 3 == 0 ? "\r\n" : "\n";
            var layout = new JsonSerializerOptions { WriteIndented = random.Next(2) == 0, IndentSize = random.Next(3), NewLine = newLine };
            var file = seed % 2 == 0
                ? JsonSerializer.Serialize(documents, layout)
                : string.Join(layout.NewLine, documents.Select(document => document.ToJsonString(layout)));

            var found = Split(file, random).Select(static each => Encoding.UTF8.GetString(JsonSpacing.Remove(each.Text.Span)));

            Assert.Equal(documents.Select(static document => document.ToJsonString()), found);
        }
    }

    [Fact, Trait("Category", "Property")]
    public void CutLine_CostsNoOtherDocument()
    {
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var lines = Enumerable.Range(0, 4).Select(_ => ObjectOf(random, depth: 3).ToJsonString()).ToArray();
            var cut = random.Next(lines.Length);
            lines[cut] = lines[cut][..random.Next(1, lines[cut].Length)];

            var found = Split(string.Join('\n', lines), random);

            Assert.Equal([1, 2, 3, 4], found.Select(static each => each.Line));
            Assert.All(found.Where(each => each.Line != cut + 1), each => Assert.Equal(lines[each.Line - 1], Encoding.UTF8.GetString(each.Text.Span)));
        }
    }

    [Fact]
    public void SeenIds_FindEachRepetition_WhileTheyGrow()
    {
        var seen = new SeenIds();
        var ids = Enumerable.Range(0, 50_000).Select(static id => $"{id}").ToList();

        Assert.True(ids.TrueForAll(seen.TryAdd));
        Assert.False(ids.Exists(seen.TryAdd));
    }

    private static List<DocumentText> Split(string file, Random random, int maxBytes = 1 << 20)
    {
        var splitter = new DocumentSplitter(maxBytes);
        List<DocumentText> found = [.. Encoding.UTF8.GetBytes(file).Chunk(random.Next(1, 9)).SelectMany(part => splitter.Add(part))];
        return [.. found, .. splitter.Complete()];
    }

    private static JsonObject ObjectOf(Random random, int depth) =>
        new(Enumerable.Range(0, random.Next(3)).Select(i => KeyValuePair.Create(Texts[random.Next(Texts.Length)] + i, ValueOf(random, depth - 1))));

    private static JsonNode? ValueOf(Random random, int depth) => random.Next(depth > 0 ? 4 : 2) switch
    {
        0 => Texts[random.Next(Texts.Length)],
        1 => random.Next(),
        2 => ObjectOf(random, depth),
        _ => new JsonArray([.. Enumerable.Range(0, random.Next(3)).Select(_ => ValueOf(random, depth - 1))]),
    };
}
