using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>The requests that subcommands send, and the places where their options may stand.</summary>
[Trait("Category", "Integration")]
public sealed class SubcommandLineTests
{
    private const string Lease = "5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f";
    private const string Topology = """
        {"epoch":3,"done":true,"settledBuckets":8,"buckets":8,"datacenters":[{"id":1,"name":"dc1","weight":1,"state":"active","buckets":8,"epoch":null}]}
        """;

    private const string Keyspace = """{"name":"orders","id":2,"buckets":4,"primary":"ring","state":"active"}""";
    private const string Version = """
        {"datacenter":"dc1","formatLevel":1,"newestLevel":2,"canGoBack":true,"risesAt":"2026-03-02T12:00:00Z","waitsFor":null,"datacenters":[]}
        """;

    [Theory]
    [InlineData("datacenter list", "GET /v1/topology")]
    [InlineData("datacenter add dc4 --weight 2", "POST /v1/datacenters/dc4/add?weight=2")]
    [InlineData("datacenter add --weight 2 dc4", "POST /v1/datacenters/dc4/add?weight=2")]
    [InlineData("-o table datacenter --header A:b add dc4 --weight 2", "POST /v1/datacenters/dc4/add?weight=2")]
    [InlineData("--keyspace lease datacenter add dc4 --weight 2", "POST /v1/datacenters/dc4/add?weight=2")]
    [InlineData("datacenter set --region list dc1", "POST /v1/datacenters/dc1/set?region=list")]
    [InlineData("datacenter drain dc1 --dry-run", "POST /v1/datacenters/dc1/drain?dry-run=true")]
    [InlineData("datacenter resume -- dc1", "POST /v1/datacenters/dc1/resume")]
    [InlineData("datacenter add add", "POST /v1/datacenters/add/add")]
    [InlineData("datacenter add datacenter", "POST /v1/datacenters/datacenter/add")]
    [InlineData("datacenter remove --wait 1m dc1", "POST /v1/datacenters/dc1/remove")]
    [InlineData("keyspace create orders --buckets 4", "PUT /v1/keyspaces/orders")]
    [InlineData("keyspace create list", "PUT /v1/keyspaces/list")]
    [InlineData("keyspace set set --primary dc1", "PUT /v1/keyspaces/set")]
    [InlineData("keyspace delete orders --force", "DELETE /v1/keyspaces/orders?force=true")]
    [InlineData("upgrade -o table status", "GET /v1/version")]
    [InlineData("upgrade finalize", "POST /v1/version/finalize")]
    public async Task Line_SendsItsRequest(string line, string request)
    {
        await using var server = new ScriptedServer(Reply);

        (await new Ostore(server.Address).RunAsync(["--timeout", "60s", .. line.Split(' ')])).Ends(ExitCode.Ok);

        Assert.Equal(request, $"{server.Requests[^1].Method} {server.Requests[^1].Target}");
    }

    [Theory]
    [InlineData("datacenter")]
    [InlineData("datacenter --dry-run")]
    [InlineData("datacenter dc1 drain")]
    [InlineData("datacenter add")]
    [InlineData("datacenter set dc1")]
    [InlineData("datacenter list --dry-run")]
    [InlineData("datacenter --dry-run list")]
    [InlineData("datacenter list --dryrun")]
    [InlineData("datacenter drain --weight")]
    [InlineData("datacenter --weight 2 drain dc1")]
    [InlineData("datacenter --weight 2 add dc4")]
    [InlineData("datacenter --dry-run drain dc1")]
    [InlineData("keyspace --force delete orders")]
    [InlineData("datacenter --weight 2 add dc4 --weight 3")]
    [InlineData("datacenter remove dc1 --wait 1m --dry-run")]
    [InlineData("keyspace list --force")]
    [InlineData("keyspace delete --usage")]
    [InlineData("keyspace set orders --buckets 2")]
    [InlineData("lease --ttl 10ms grant")]
    [InlineData("lease grant " + Lease)]
    [InlineData("lease revoke")]
    [InlineData("upgrade")]
    [InlineData("schema --no-clustering --postgres Host=a;Database=b status")]
    [InlineData("database --postgres Host=a accept")]
    public async Task Line_IsRefused(string line)
    {
        await using var server = new ScriptedServer(Reply);

        Assert.Empty((await new Ostore(server.Address).RunAsync(line.Split(' '))).Ends(ExitCode.Usage).Output);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("datacenter -o json list", Topology)]
    [InlineData("keyspace -o json create orders --buckets 4", Keyspace)]
    [InlineData("upgrade -o json status", Version)]
    public async Task Line_PrintsTheJsonOfTheServer(string line, string json)
    {
        await using var server = new ScriptedServer(Reply);

        Assert.Equal(json + "\n", (await new Ostore(server.Address).RunAsync(line.Split(' '))).Ends(ExitCode.Ok).Output);
    }

    private static ScriptedReply Reply(ScriptedRequest request) => ScriptedReply.Of(
        request.Method == "DELETE" ? 204 : 200,
        request.Method == "DELETE" ? ""
            : request.Target.StartsWith("/v1/keyspaces", StringComparison.Ordinal) ? Keyspace
            : request.Target.StartsWith("/v1/version", StringComparison.Ordinal) ? Version
            : Topology);
}
