using System.Buffers.Binary;
using System.IO.Compression;
using System.Net;
using OrleansStore.Storage.Checksums;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Integration;

/// <summary>This release opens the PostgreSQL rows and the encrypted folder of release 0.8, with their logs, snapshots, sorted tables and blocks.</summary>
[Trait("Category", "Slow")]
public sealed class ReleasedStorageTests : IDisposable
{
    private const string Release = "4b9c001";
    private const string Database = "released";
    private const string Key = "--encryption-key-file master.key";

    private readonly TestFolder _folder = new();

    public ReleasedStorageTests() => File.Copy(ReleasedData.PathOf(Release, "test-master.key"), _folder.Child("master.key"));

    private static string Embedded => $"--peers dc1=127.0.0.1:{FreePorts.Take(1)}";

    private static string Orleans => $"--engine orleans --gateway-port {FreePorts.Take(1)} --silo-port {FreePorts.Take(1)}";

    public void Dispose() => _folder.Dispose();

    [ProgramFact(ReleasedStore.Python)]
    public async Task EncryptedFolder_IsOpenedByBothEngines()
    {
        ReleasedData.Unpack(ReleasedData.PathOf(Release, $"data-{Release}-encrypted.tgz"), _folder.Child("data"));
        await OpenAsync($"{Orleans} {Key}");
        await OpenAsync($"{Embedded} {Key}");
    }

    [PostgresFact]
    public Task PlainRows_AreOpenedByBothEngines() => OpenRowsAsync("plain", string.Empty);

    [PostgresFact]
    public Task EncryptedRows_AreOpenedByBothEngines() => OpenRowsAsync("encrypted", Key);

    [OlderReleaseFact(needsPostgres: true), Trait("Category", "Long")]
    public async Task SiloOnASharedDatabase_IsRefused_UntilTheEarlierUpgradeIsFinalized()
    {
        await using var server = await PostgresServer.StartAsync();
        var storage = $"{await LoadAsync(server, "plain")} --clustering postgres";
        await SetLevelAsync(server, 7);
        await using var older = Start(OlderReleaseFactAttribute.Program, $"{Orleans} {storage}");
        using var client = new StoreClient((await older.ReadyAsync(1))[0]);

        await using (var early = Start(SiloBinary.Path, $"{Orleans} {storage}"))
        {
            Assert.Equal(2, await early.ExitAsync());
            Assert.Contains("run `ostore upgrade finalize`. Otherwise stop all servers", early.Errors, StringComparison.Ordinal);
        }

        await Until.TrueAsync("the upgrade is finalized", async () => (await client.SendAsync("POST", "/v1/version/finalize")).Status == HttpStatusCode.OK);
        await OpenAsync($"{Orleans} {storage}");
    }

    /// <summary>Loads a dump into a new database, and returns the flags that name it.</summary>
    private static async Task<string> LoadAsync(PostgresServer server, string name)
    {
        var connection = await server.CreateEmptyAsync(Database);
        var path = ReleasedData.PathOf(Release, $"postgres-{Release}-{name}.sql.gz");
        using var dump = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        await server.ExecuteAsync(Database, await dump.ReadToEndAsync());
        return $"--storage postgres --postgres {connection}";
    }

    /// <summary>Changes both levels in the bootstrap record, as if the upgrade to 0.8 had not been finalized.</summary>
    private static async Task SetLevelAsync(PostgresServer server, byte level)
    {
        var record = (byte[])(await server.ExecuteAsync(Database, "SELECT record FROM orleansstore.home"))!;
        (record[48], record[50]) = (level, level);
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(^4), Crc32C.Compute(record.AsSpan(..^4)));
        await server.ExecuteAsync(Database, $"UPDATE orleansstore.home SET record = decode('{Convert.ToHexString(record)}', 'hex')");
    }

    private async Task OpenRowsAsync(string name, string flags)
    {
        await using var server = await PostgresServer.StartAsync();
        var storage = await LoadAsync(server, name);

        // The first silo must raise an older level before it serves.
        await SetLevelAsync(server, 7);
        await OpenAsync($"{Orleans} {storage} --clustering postgres {flags}");
        await OpenAsync($"{Embedded} {storage} {flags}");
    }

    private async Task OpenAsync(string flags)
    {
        await using var run = Start(SiloBinary.Path, flags);
        var address = (await run.ReadyAsync(1))[0];
        await ProgramRun.SucceedAsync(_folder.Path, ReleasedStore.Python, Path.Combine(ReleasedData.Folder, "small.py"), "check", $"{address.Port}");
        Assert.Equal(0, await run.TerminateAsync());
    }

    private SiloRun Start(string program, string flags) => SiloRun.OfRelease(program, _folder.Path, $"--datacenter dc1 --http 127.0.0.1:0 --data data {flags}");
}
