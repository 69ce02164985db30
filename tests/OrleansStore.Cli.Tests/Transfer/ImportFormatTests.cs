using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Cli.Transfer;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>What other tools write, and what people save it as.</summary>
[Trait("Category", "Integration")]
public sealed class ImportFormatTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private const string Consul = """[{"key":"PREFIXredis/100%","flags":0,"value":"NQ=="},{"key":"PREFIXempty","flags":42,"value":""}]""";
    private const string Etcd = """
        {"header":{"revision":3},"kvs":[
          {"key":"KEY","create_revision":2,"mod_revision":2,"version":1,"value":"MQ=="},
          {"key":"LAST","create_revision":3,"mod_revision":3,"version":1,"lease":7}],"count":2}
        """;

    private readonly Ostore _ostore = new(real.Addresses);

    [Theory]
    [InlineData()]
    [InlineData("--format", "consul")]
    public async Task Import_ReadsWhatConsulExports(params string[] options)
    {
        var prefix = TestKeys.Unique();
        var imported = (await ImportAsync(Encoding.UTF8.GetBytes(Consul.Replace("PREFIX", prefix, StringComparison.Ordinal)), options)).Ends(ExitCode.Ok);

        Assert.Contains("imported 2 records", imported.Output);
        Assert.Contains("read as consul", imported.Output);
        Assert.Contains("\"flags\":42", (await _ostore.RunAsync("export", "--prefix", $"{prefix}empty")).Output);
        Assert.Equal("5", (await _ostore.RunAsync("get", $"{prefix}redis/100%25")).Output);
        Assert.Empty((await _ostore.RunAsync("get", $"{prefix}empty")).Ends(ExitCode.Ok).Bytes);
    }

    [Fact]
    public async Task Import_ReadsWhatEtcdctlWritesInJson()
    {
        var prefix = TestKeys.Unique();
        var text = Etcd.Replace("KEY", Base64(prefix + "a/b"), StringComparison.Ordinal).Replace("LAST", Base64(prefix + "c"), StringComparison.Ordinal);
        var imported = (await ImportAsync(Encoding.UTF8.GetBytes(text), "--output", "json", "--lease-ttl", "1h")).Ends(ExitCode.Ok);

        Assert.Equal("etcd", imported.Json.GetProperty("format").GetString());
        Assert.Equal(2, imported.Json.GetProperty("written").GetInt32());
        Assert.Contains("\"expires\"", (await _ostore.RunAsync("export", "--prefix", $"{prefix}c")).Output);
        Assert.Equal("1", (await _ostore.RunAsync("get", $"{prefix}a/b")).Output);
    }

    // Windows: Notepad saves a mark, PowerShell 5 writes UTF-16 through >.
    [Theory]
    [InlineData("utf-8", true, "ndjson")]
    [InlineData("utf-16", true, "ndjson in UTF-16")]
    [InlineData("utf-16BE", true, "ndjson in UTF-16BE")]
    [InlineData("utf-8", false, "ndjson")]
    [InlineData("utf-32", true, "ndjson in UTF-32")]
    public async Task Import_ReadsTextAsItWasSaved(string name, bool hasMark, string told)
    {
        var encoding = Encoding.GetEncoding(name);
        var key = TestKeys.Unique() + "ü";
        var text = $$"""{"key":"{{key}}","value":"{{Base64("größer")}}"}""" + "\r\n";

        var imported = (await ImportAsync([.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes(text)])).Ends(ExitCode.Ok);

        Assert.Contains($"read as {told}\n", imported.Output);
        Assert.Equal("größer", (await _ostore.RunAsync("get", key)).Output);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("latin1")]
    public async Task Import_NamesTheEncoding_IfItHasNoMarkAndIsNotUtf8(string name)
    {
        var line = $$"""{"key":"{{TestKeys.Unique()}}{{(name == "latin1" ? "ü" : "")}}","text":"a"}""" + "\r\n";

        Assert.Contains("save the file as UTF-8", (await ImportAsync(Encoding.GetEncoding(name).GetBytes(line))).Ends(ExitCode.Failed).Errors);
    }

    [Fact]
    public async Task Import_RefusesBase64ThatMayBeText_AndReadsItAsText_WhenAsked()
    {
        var prefix = TestKeys.Unique();
        var lines = Encoding.UTF8.GetBytes($$"""{"key":"{{prefix}}word","value":"test"}""" + "\n" + $$"""{"key":"{{prefix}}text","text":"test"}""" + "\n");

        Assert.Contains("--format ndjson-text", (await ImportAsync(lines)).Ends(ExitCode.Failed).Errors);
        (await _ostore.RunAsync("get", $"{prefix}word")).Ends(ExitCode.NotFound);
        (await ImportAsync(lines, "--format", "ndjson")).Ends(ExitCode.Ok);
        Assert.Equal(Convert.FromBase64String("test"), (await _ostore.RunAsync("get", $"{prefix}word")).Bytes);

        Assert.Empty((await ImportAsync(lines, "--format", "ndjson-text")).Ends(ExitCode.Ok).Errors);
        Assert.Equal("test", (await _ostore.RunAsync("get", $"{prefix}word")).Output);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(""","contentType":"text/plain" """, true)]
    [InlineData(""","flags":0""", false)]
    public async Task Import_RefusesAnArrayWhoseValuesMayBeText_UnlessConsulWroteIt(string members, bool refuses)
    {
        var array = Encoding.UTF8.GetBytes($$"""[{"key":"{{TestKeys.Unique()}}","value":"paid"{{members}}}]""");

        var imported = (await ImportAsync(array)).Ends(refuses ? ExitCode.Failed : ExitCode.Ok);

        Assert.Equal(refuses, imported.Errors.Contains("--format ndjson-text", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Import_LeavesOutALockOfEtcd()
    {
        var key = $"{TestKeys.Unique()}nightly/694d7f2c1b0a3c05";

        var imported = await ImportAsync(Encoding.UTF8.GetBytes($$"""{"kvs":[{"key":"{{Base64(key)}}","lease":{{0x694d7f2c1b0a3c05}}}]}"""));

        Assert.Contains("Left out 1 locks", imported.Ends(ExitCode.Ok).Errors);
        (await _ostore.RunAsync("get", key)).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task Import_KeepsAllBitsOfTheFlagsOfConsul()
    {
        (await _ostore.RunAsync("keyspace", "create", "flagged", "--buckets", "1")).Ends(ExitCode.Ok);

        (await ImportAsync("""[{"key":"a","flags":3304740253564472344,"value":"MQ=="}]"""u8.ToArray(), "-k", "flagged")).Ends(ExitCode.Ok);

        Assert.Contains("\"flags\":3304740253564472344", (await _ostore.RunAsync("export", "-k", "flagged")).Output);
    }

    [Theory]
    [InlineData("[1]", "it is not a JSON object")]
    [InlineData("""[{"key":"a","value":"?"}]""", "not base64")]
    [InlineData("""[{"key":"a","value":""}""", "not JSON, or it is truncated")]
    [InlineData("""{"kvs":{}}""", "not a JSON array")]
    [InlineData("""{"kvs":[{"value":""}]}""", "no key")]
    public async Task Import_SaysWhatIsWrong_InFilesOfOthers(string text, string part)
    {
        var failed = (await ImportAsync(Encoding.UTF8.GetBytes(text))).Ends(ExitCode.Failed);

        Assert.Contains("at record ", failed.Errors);
        Assert.Contains(part, failed.Errors);
    }

    [Theory]
    [InlineData("""{"header":{},"kvs":[{"key":"KEY","value":"MQ=="}],"more":true,"count":6}""", "\"more\":true and holds 1 of 6")]
    [InlineData("""{"kvs":[{"key":"KEY","value":"MQ=="},{"key":"eg==","value":"MQ==","lease":7}]}""", "--lease-ttl")]
    [InlineData("""[{"Key":"TEXT","Flags":0,"Value":"MQ==","Session":"adf4238a-882b-9ddc-4a9d-5b6758e4159e"}]""", "--lease-ttl")]
    [InlineData("{\"key\":\"TEXT\",\"text\":\"1\"}\n\n{\"key\":\"z\",\"value\":\"paid\"}", "--format ndjson-text")]
    [InlineData("""{"key":"TEXT","value":"very good"}""", "--format ndjson-text"), InlineData("""{"key":"TEXT","value":"/var/log"}""", "--format ndjson-text")]
    [InlineData("{\"key\":\"TEXT\",\"text\":\"1\"}\n{\"end\":\"failed\"}", "has failed after 1 records")]
    [InlineData("{\"key\":\"TEXT\",\"text\":\"1\"}\n{\"key\":\"z\",\"te", "ends within line 2")]
    [InlineData("{\"export\":{\"version\":1,\"keyspaces\":[{\"name\":\"default\"}]}}\n{\"key\":\"TEXT\",\"text\":\"1\"}\n", "without its last line")]
    [InlineData("""[{"key":"TEXT","flags":0,"value":"MQ=="},{"key":"z",""", "cannot be read at record 2")]
    [InlineData("""{"more":true,"kvs":[{"key":"KEY","value":"MQ=="}]}""", "partial")]
    [InlineData("""{"header":{},"kvs":[{"key":"KEY","value":"MQ=="}],"count":"2"}""", "holds 1 of 2")]
    [InlineData("""{"header":{},"count":6}""", "holds 0 of 6")]
    [InlineData("""{"header":{},"kvs":[{"key":"KEY"},{"key":"eg=="}],"count":2}""", "--keys-only")]
    [InlineData("""{"kvs":[{"key":"KEY","value":"MQ=="}],"kvs":[]}""", "repeated")]
    [InlineData("""{"kvs":[{"key":"KEY","value":"MQ=="},{"key":"KEY","value":"Mg=="}]}""", "appears twice")]
    [InlineData("""[{"key":"TEXT","value":"MQ=="},{"key":"TEXT","value":"Mg==","namespace":"b"}]""", "namespaces default and b")]
    [InlineData("""[{"Key":"TEXT","Value":"","Namespace":"a"},{"Key":"TEXT","Value":"","Namespace":"a","Partition":"p"}]""", "namespaces a and p/a")]
    public async Task Import_WritesNothing_OfAPartialOrAmbiguousFile(string text, string cause)
    {
        var key = TestKeys.Unique();
        var file = text.Replace("KEY", Base64(key), StringComparison.Ordinal).Replace("TEXT", key, StringComparison.Ordinal);

        var failed = (await ImportAsync(Encoding.UTF8.GetBytes(file))).Ends(ExitCode.Failed);

        Assert.Contains(cause, failed.Errors);
        Assert.DoesNotContain("--skip", failed.Errors);
        (await _ostore.RunAsync("get", key)).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task Import_TakesOneConsulNamespace_WithFrom()
    {
        var key = TestKeys.Unique();
        var file = Encoding.UTF8.GetBytes($$"""[{"key":"{{key}}","value":"MQ==","namespace":"a"},{"key":"{{key}}","value":"Mg==","namespace":"b"}]""");

        Assert.Contains("Left out 1 records of b", (await ImportAsync(file, "--from", "a")).Ends(ExitCode.Ok).Errors);
        Assert.Contains("no records of c", (await ImportAsync(file, "--from", "c")).Ends(ExitCode.Failed).Errors);
        Assert.Equal("1", (await _ostore.RunAsync("get", key)).Output);
    }

    [Fact]
    public async Task Import_NamesTheEncoding_OfAFileThatItCannotRead()
    {
        Assert.Contains("gunzip", (await ImportAsync([0x1F, 0x8B, 8, 0, 0])).Ends(ExitCode.Failed).Errors);
        Assert.Contains("carriage return", (await ImportAsync("{\"key\":\"a\",\"text\":\"\"}\r{\"key\":\"b\"}"u8.ToArray())).Ends(ExitCode.Failed).Errors);
        Assert.Contains("UTF-8", (await ImportAsync(Encoding.Latin1.GetBytes("""{"key":"a","text":"größer"}"""))).Ends(ExitCode.Failed).Errors);
    }

    [Fact]
    public async Task Import_ReadsTimesAndNumbers_AsOtherToolsWriteThem()
    {
        var key = TestKeys.Unique();
        var line = $$"""{"key":"{{key}}","text":"1","expires":"2099-06-01 12:00:00+02:00","flags":42.0,"lease":null}""";

        (await ImportAsync(Encoding.UTF8.GetBytes(line))).Ends(ExitCode.Ok);

        Assert.Contains("\"expires\":\"2099-06-01T10:00:00.000Z\",\"flags\":42,", (await _ostore.RunAsync("export", "--prefix", key)).Output);
    }

    // What arrives in pieces is put together, whatever the pieces are.
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(1000)]
    public async Task ArrayReader_FindsEveryElement_HoweverTheTextArrives(int pieceBytes)
    {
        var items = Enumerable.Range(0, 300).Select(i => $$"""{"n":{{i}},"deep":[{"x":"{{new string('x', i * 3)}}"}]}""").ToList();
        var text = Encoding.UTF8.GetBytes($$"""{"header":{"kvs":[1]},"kvs":[{{string.Join(" , ", items)}}],"more":false}  """);

        List<string> found = [];
        await foreach (var item in JsonArrayReader.ReadAsync(new PieceStream(text, pieceBytes), "kvs", 10_000, null, default))
        {
            found.Add(Encoding.UTF8.GetString(item.Span));
        }

        Assert.Equal(items, found);
    }

    [Fact]
    public async Task ArrayReader_HoldsNoElementOfAnyLength()
    {
        var text = Encoding.UTF8.GetBytes($"[\"{new string('x', 1_000_000)}\"]");

        var e = await Assert.ThrowsAsync<FormatException>(
            async () => await JsonArrayReader.ReadAsync(new MemoryStream(text), null, 100_000, null, default).GetAsyncEnumerator().MoveNextAsync());

        Assert.Contains("more than 100000 bytes", e.Message);
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private Task<CliResult> ImportAsync(byte[] input, params string[] options) => _ostore.RunAsync(input, default, ["import", "-", .. options]);

    private sealed class PieceStream(byte[] text, int pieceBytes) : MemoryStream(text)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(buffer.Length, pieceBytes)], cancellationToken);
    }
}
