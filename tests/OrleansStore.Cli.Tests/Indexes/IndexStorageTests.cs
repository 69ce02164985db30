using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;

namespace OrleansStore.Cli.Tests.Indexes;

/// <summary>Indexes in a datacenter with real files.</summary>
[Trait("Category", "Integration")]
public sealed class IndexStorageTests : IDisposable
{
    private const string Secret = "UNMISTAKABLE-ADDRESS";

    private readonly TestFolder _folder = new();
    private readonly PeerEndpoint _peer = new("127.0.0.1", FreePorts.Take());

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Restore_BuildsTheIndexes_BeforeTheKeyspaceOpens()
    {
        await using var datacenter = await StartAsync(new EncryptionOptions());
        var ostore = new Ostore(datacenter.Address);
        (await ostore.RunAsync("keyspace", "create", "shop", "--buckets", "4")).Ends(ExitCode.Ok);
        await FillAsync(ostore, "shop");
        var backup = Assert.Single((await ostore.RunAsync("backup", "create")).Ends(ExitCode.Ok).Lines);

        (await ostore.RunAsync("restore", backup, "--keyspace", "shop", "--as", "restored")).Ends(ExitCode.Ok);

        await CheckAsync(ostore, "restored");
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Entries_SurviveARestart_AndAreEncryptedLikeRecords(bool isEncrypted)
    {
        await new Ostore().RunAsync("encryption", "new-key", _folder.Child("key"));
        var encryption = new EncryptionOptions { KeyFile = isEncrypted ? _folder.Child("key") : null };
        await using (var first = await StartAsync(encryption))
        {
            await FillAsync(new Ostore(first.Address), "default");
            (await new Ostore(first.Address).RunAsync("bucket", "snapshot", "0")).Ends(ExitCode.Ok);
        }

        // The index ignores case, so only its entries have the text in lower case.
        var files = Directory.EnumerateFiles(_folder.Child("data"), "*", SearchOption.AllDirectories).Select(File.ReadAllBytes);
        Assert.Equal(!isEncrypted, files.Any(static bytes => bytes.AsSpan().IndexOf("unmistakable-address"u8) >= 0));
        await using var second = await StartAsync(encryption);
        await CheckAsync(new Ostore(second.Address), "default");
    }

    private static async Task FillAsync(Ostore ostore, string keyspace)
    {
        (await ostore.RunAsync("index", "create", "users", "email", "Email:text", "--unique", "--ignore-case", "-k", keyspace)).Ends(ExitCode.Ok);
        for (var i = 0; i < 10; i++)
        {
            (await ostore.RunAsync("put", $"users/@doc/{i}", $$"""{"Email":"{{Secret}}{{i}}"}""", "-k", keyspace)).Ends(ExitCode.Ok);
        }
    }

    private static async Task CheckAsync(Ostore ostore, string keyspace)
    {
        (await ostore.RunAsync("put", "users/@doc/new", $$"""{"Email":"{{Secret}}7"}""", "-k", keyspace)).Ends(ExitCode.PreconditionFailed);
        Assert.Equal(10, (await ostore.RunAsync("query", "users", "email", "-k", keyspace)).Ends(ExitCode.Ok).Lines.Length);
        (await ostore.RunAsync("index", "verify", "users", "email", "-k", keyspace)).Ends(ExitCode.Ok);
    }

    private Task<HostedDatacenter> StartAsync(EncryptionOptions encryption) => HostedDatacenter.StartAsync(new EmbeddedOptions
    {
        Datacenter = "east",
        Peers = new Dictionary<string, PeerEndpoint> { ["east"] = _peer },
        DataDirectory = _folder.Child("data"),
        BucketCount = 1,
        Encryption = encryption,
        Backup = new BackupOptions
        {
            Targets = encryption.KeyFile is null
                ? new() { ["main"] = new FolderBackupTarget(Directory.CreateDirectory(_folder.Child("backups")).FullName) }
                : new Dictionary<string, IBackupTarget>(),
        },
    });
}
