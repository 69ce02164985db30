using System.Net;
using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>Export and import of the records that the fronts keep for themselves.</summary>
[Trait("Category", "Integration")]
public sealed class FrontRecordTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Import_RestoresTheRecordsOfAnExport_AndKeepsThemHidden()
    {
        using var store = real.Connect();
        await store.CreateKeyspaceAsync("fronts-a", new KeyspaceOptions { Buckets = 1 });
        await store.CreateKeyspaceAsync("fronts-b", new KeyspaceOptions { Buckets = 1 });
        (await ImportAsync("fronts-a", """{"key":"same","text":"visible","flags":3304740253564472344}""")).Ends(ExitCode.Ok);

        // The large values need several pages.
        var lines = ((string[])["large/1", "large/2", "large/3", "same", "z%00%25"]).Select(static key =>
            $$"""{"front":true,"key":"{{key}}","contentType":"a/b","expires":"2096-06-01T10:00:00.000Z","flags":7,"value":"""
            + $"\"{Convert.ToBase64String(new byte[key.StartsWith('l') ? 200_000 : 1])}\"}}").ToList();
        (await ImportAsync("fronts-a", string.Join('\n', lines))).Ends(ExitCode.Ok);

        var exported = (await _ostore.RunAsync("export", "-k", "fronts-a")).Ends(ExitCode.Ok);
        (await ImportAsync("fronts-b", exported.Output)).Ends(ExitCode.Ok);
        (await ImportAsync("fronts-b", """{"front":true,"key":"same","text":"newer"}""", "--if-absent")).Ends(ExitCode.Ok);

        var copied = (await _ostore.RunAsync("export", "-k", "fronts-b")).Ends(ExitCode.Ok);
        Assert.Contains("\"flags\":3304740253564472344,", copied.Records[0], StringComparison.Ordinal);
        Assert.Equal(lines, copied.Records.Skip(1));
        Assert.Equal("visible"u8.ToArray(), Assert.Single(await store.InKeyspace("fronts-b").ScanAsync().ToListAsync()).Value.ToArray());
        Assert.Single((await _ostore.RunAsync("export", "-k", "fronts-b", "--prefix", "s")).Ends(ExitCode.Ok).Records);
        await store.DeleteKeyspaceAsync("fronts-a");
        await store.DeleteKeyspaceAsync("fronts-b");
    }

    [Theory]
    [InlineData("""{"key":"","value":""}""")]
    [InlineData("""{"key":"a"}""")]
    [InlineData("""{"key":"a","value":"","contentType":"\n"}""")]
    [InlineData("""{"key":"a","value":"","flags":4294967296}""")]
    [InlineData("""{"key":"a","value":"","expires":"1970-01-01T00:00:00Z"}""")]
    public async Task Route_RefusesAnInvalidRecord(string json)
    {
        using var http = new HttpClient();
        using var body = new StringContent(json, Encoding.UTF8, "application/json");

        using var response = await http.PostAsync(new Uri(real.Addresses[0], "/v1/front-records"), body);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
    }

    private Task<CliResult> ImportAsync(string keyspace, string lines, params string[] options) =>
        _ostore.RunAsync(Encoding.UTF8.GetBytes(lines), default, ["import", "-", "-k", keyspace, .. options]);
}
