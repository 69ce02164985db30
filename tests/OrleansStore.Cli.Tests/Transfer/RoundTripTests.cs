using System.Text;
using System.Text.Json.Nodes;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>Tests that imports and restores recreate their data, refuse incomplete files, and bring back completed jobs only on request.</summary>
[Trait("Category", "Integration")]
public sealed class RoundTripTests : IAsyncLifetime, IDisposable
{
    private const string Etcd = """{"header":{"revision":2},"kvs":[{"key":"YQ==","mod_revision":2,"version":1,"value":"MQ=="}],"count":1}""";

    private readonly TestFolder _folder = new();
    private HostedDatacenter _datacenter = null!;
    private HttpStore _store = null!;

    private string Backups => Directory.CreateDirectory(_folder.Child("backups")).FullName;

    public async Task InitializeAsync()
    {
        _datacenter = await StartAsync("east");
        _store = new HttpStore(_datacenter.Address.ToString());
    }

    public async Task DisposeAsync() => await _datacenter.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Import_KeepsDocumentsThatAreOlderThanTheirSchema_AlsoWhenRepeated()
    {
        // The large documents are still under way when the small schema is reached.
        var padding = new string('x', 20_000);
        await _store.PutManyAsync(Enumerable.Range(0, 300).Select(i => Put($"users/@doc/{i}", $$"""{"email":"{{i / 2}}","padding":"{{padding}}"}""")));
        await _store.PutManyAsync([Put("users/@schema", """{"format":2,"minVersion":2,"indexes":[]}""")]);
        var export = await RunAsync("export");
        await RunAsync("keyspace", "create", "copy", "--buckets", "8");

        foreach (var _ in Enumerable.Range(0, 2))
        {
            (await ImportAsync(export.Output, "--keyspace", "copy")).Ends(ExitCode.Ok);
            Assert.Equal(301, (await _store.MeasureKeyspaceAsync("copy")).Usage?.Records);
        }
    }

    [Theory, InlineData(2, false), InlineData(5, true), InlineData(30, false)]
    public async Task Import_BringsBackUniqueValues_ThatHaveGoneRoundACycle(int count, bool hasNamespace)
    {
        string[] scope = hasNamespace ? ["--namespace", "acme"] : [];
        var export = await ExportAndRotateSeatsAsync(count, scope);

        (await ImportAsync(export, scope)).Ends(ExitCode.Ok);

        Assert.Equal(ValuesOf(export), ValuesOf((await RunAsync(["export", .. scope])).Output));
    }

    [Theory, InlineData(3), InlineData(20)]
    public async Task Cycle_ThatAnotherDocumentBlocks_IsRefused_AndLosesNoDocument(int count)
    {
        await RunAsync("index", "create", "seats", "ticket", "ticket:text", "--unique");
        var export = await ExportAndRotateSeatsAsync(count, []);
        await RunAsync("put", "seats/@doc/other", """{"ticket":"t1"}""");
        var before = ValuesOf((await RunAsync("export")).Output);

        Assert.Contains("were not imported", (await ImportAsync(export)).Ends(ExitCode.Failed).Errors);

        Assert.Equal(before, ValuesOf((await RunAsync("export")).Output));
    }

    [Theory, InlineData("export"), InlineData("export --keyspace default"), InlineData("backup export")]
    public async Task EveryExport_ThatHasLostItsEnd_IsRefused(string command)
    {
        await _store.PutManyAsync(Enumerable.Range(0, 4).Select(static i => Put($"orders/{i}", "paid")));
        var lines = (await RunAsync([.. command.Split(' '), .. command == "backup export" ? [await BackUpAsync()] : Array.Empty<string>()])).Lines;

        for (var kept = 0; kept < lines.Length; kept++)
        {
            var text = string.Concat(lines[..kept].Select(static line => $"{line}\n"));
            Assert.Contains("--allow-partial", (await ImportAsync(text)).Ends(ExitCode.Failed).Errors);
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task CompletedJob_ComesBack_OnlyOnRequest_OrInAnotherStore(bool isFromBackup)
    {
        await RunAsync("queue", "add", "orders", "80");
        var export = (await RunAsync(isFromBackup ? ["backup", "export", await BackUpAsync()] : ["export"])).Output;
        await RunAsync("del", "--prefix", "orders/");

        Assert.Contains("--with-jobs", (await ImportAsync(export, "--if-absent")).Ends(ExitCode.Ok).Errors);
        Assert.Contains("--with-jobs", (await ImportAsync(export)).Ends(ExitCode.Ok).Errors);
        Assert.Empty(ValuesOf((await RunAsync("export")).Output));

        (await ImportAsync(export, "--with-jobs")).Ends(ExitCode.Ok);
        Assert.Equal(ValuesOf(export), ValuesOf((await RunAsync("export")).Output));
        await using var other = await StartAsync("west");
        (await new Ostore(other.Address).RunAsync(Encoding.UTF8.GetBytes(export), default, "import", "-")).Ends(ExitCode.Ok);
        Assert.Equal(ValuesOf(export), ValuesOf((await new Ostore(other.Address).RunAsync("export")).Output));
    }

    [Theory]
    [InlineData($"// taken before the move\n{Etcd}\n", "comment", 2), InlineData("# taken before the move\n[]\n", "comment", 2)]
    [InlineData("{\n\"key\":\"a\",\n\"text\":\"1\"\n}\n", "jq -c", 4)]
    public async Task FileWithoutAValidLine_NamesTheCause_AndIsNotSkippedAway(string text, string cause, int lines)
    {
        var refused = (await ImportAsync(text)).Ends(ExitCode.Failed);

        Assert.Contains(cause, refused.Errors);
        Assert.DoesNotContain("--skip", refused.Errors);
        Assert.Contains(cause, (await ImportAsync(text, "--skip", $"{lines}")).Ends(ExitCode.Failed).Errors);
    }

    [Fact]
    public async Task ExportInAnArray_IsNotTakenForOneOfConsul()
    {
        await RunAsync("put", "a", "1");

        Assert.Contains("jq -c", (await ImportAsync($"[{string.Join(',', (await RunAsync("export")).Lines)}]")).Ends(ExitCode.Failed).Errors);
    }

    [Theory, InlineData("keyspace delete shop"), InlineData("restore ID --replace"), InlineData("restore ID --keyspace default --as shop --replace")]
    public async Task Destruction_AsksAtATerminal_AndSaysHowMuch(string command)
    {
        await RunAsync("keyspace", "create", "shop");
        var words = command.Replace("ID", await BackUpAsync(), StringComparison.Ordinal).Split(' ');
        await RunAsync("put", "ada", "tea", "--keyspace", "shop");
        var terminal = new Ostore(_datacenter.Address) { IsTerminal = true };

        Assert.Contains("shop has 1 records", (await terminal.RunAsync("n\n"u8.ToArray(), default, words)).Ends(ExitCode.Failed).Errors);
        await RunAsync("get", "ada", "--keyspace", "shop");

        (await terminal.RunAsync("y\n"u8.ToArray(), default, words)).Ends(ExitCode.Ok);
        Assert.NotEqual(0, (await terminal.RunAsync("get", "ada", "--keyspace", "shop")).Exit);
    }

    [Fact]
    public async Task RestoreOfAPrefix_AddsWhatIsMissing_WithTypeMetadataAndExpiry()
    {
        var options = new FileWriteOptions { ContentType = "application/pdf", Metadata = new Dictionary<string, string> { ["filename"] = "invoice.pdf" } };
        var saved = (await _store.Files.WriteAsync("acme/17", new byte[100_000], options with { TimeToLive = TimeSpan.FromDays(2) })).File;
        await _store.Files.WriteAsync("acme/18", "old"u8.ToArray(), options);
        await _store.PutManyAsync([Put("acme/deleted", "1"), Put("acme/changed", "1"), Put("other", "1")]);
        var backup = await BackUpAsync();
        await RunAsync("file", "rm", "acme/17");
        await RunAsync("del", "acme/deleted");
        await RunAsync("del", "other");
        await _store.Files.WriteAsync("acme/18", "new"u8.ToArray());
        await RunAsync("put", "acme/changed", "2");

        await RunAsync("restore", backup, "--keyspace", "default", "--prefix", "acme/");

        var file = (await _store.Files.GetInfoAsync("acme/17"))!;
        Assert.Equal((saved.ContentType, saved.Crc32C, "invoice.pdf"), (file.ContentType, file.Crc32C, file.Metadata["filename"]));
        Assert.Equal(saved.ExpiresAt!.Value, file.ExpiresAt!.Value, TimeSpan.FromMinutes(1));
        Assert.Equal("new"u8.ToArray(), await _store.Files.ReadAllBytesAsync("acme/18"));
        Assert.Equal(["acme/changed=Mg==", "acme/deleted=MQ=="], ValuesOf((await RunAsync("export", "--records-only")).Output));
        Assert.Single(await _store.ListKeyspacesAsync());

        await RunAsync("restore", backup, "--keyspace", "default", "--prefix", "acme/", "--as", "found");
        await RunAsync("file", "cp", "-r", "acme/", "acme/", "--from-keyspace", "found");
        file = (await _store.Files.GetInfoAsync("acme/18"))!;
        Assert.Equal(("application/pdf", "invoice.pdf"), (file.ContentType, file.Metadata["filename"]));
    }

    private static Operation Put(string key, string value) => Operation.Put(StoreKey.FromText(key), Encoding.UTF8.GetBytes(value));

    private static List<string> ValuesOf(string export) =>
    [
        .. export.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonNode.Parse(line)!)
            .Where(static json => json["key"] is not null).Select(static json => $"{json["key"]}={json["value"]}").Order(StringComparer.Ordinal),
    ];

    /// <summary>Exports documents with their own seats and tickets. Each then gets the seat of the next, and no ticket.</summary>
    private async Task<string> ExportAndRotateSeatsAsync(int count, string[] scope)
    {
        await RunAsync(["index", "create", "seats", "seat", "seat:text", "--unique", .. scope]);
        await WriteAsync(static i => $$"""{"seat":"s{{i}}","ticket":"t{{i}}"}""");
        var export = (await RunAsync(["export", .. scope])).Output;
        await WriteAsync(static _ => "{}");
        await WriteAsync(i => $$"""{"seat":"s{{(i + 1) % count}}"}""");
        return export;

        async Task WriteAsync(Func<int, string> json)
        {
            var lines = Enumerable.Range(0, count).Select(i => new JsonObject { ["key"] = $"seats/@doc/{i}", ["text"] = json(i) }.ToJsonString());
            (await ImportAsync(string.Join('\n', lines), scope)).Ends(ExitCode.Ok);
        }
    }

    private async Task<string> BackUpAsync() => Assert.Single((await RunAsync("backup", "create")).Lines);

    private async Task<CliResult> RunAsync(params string[] words) => (await new Ostore(_datacenter.Address).RunAsync(words)).Ends(ExitCode.Ok);

    private Task<CliResult> ImportAsync(string text, params string[] options) =>
        new Ostore(_datacenter.Address).RunAsync(Encoding.UTF8.GetBytes(text), default, ["import", "-", .. options]);

    private Task<HostedDatacenter> StartAsync(string name) => HostedDatacenter.StartAsync(new EmbeddedOptions
    {
        Datacenter = name,
        Peers = new Dictionary<string, PeerEndpoint> { [name] = new("127.0.0.1", FreePorts.Take()) },
        DataDirectory = _folder.Child(name),
        BucketCount = 4,
        Backup = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { ["main"] = new FolderBackupTarget(Backups) } },
    });
}
