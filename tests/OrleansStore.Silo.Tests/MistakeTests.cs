namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class MistakeTests
{
    [Theory]
    [InlineData("--nonsense", "--nonsense is not a known flag")]
    [InlineData("stray", "stray is not a known flag")]
    [InlineData("--buckets", "--buckets needs a value")]
    [InlineData("--buckets --data x", "--buckets needs a value")]
    [InlineData("--data a --data b", "--data is given more than once")]
    [InlineData("--copy-deadline 5s", "from 10s to 1h")]
    [InlineData("--disk-absence 5s", "from 10s to 30d")]
    [InlineData("--sweep-interval 0", "from 1s to 30d")]
    [InlineData("--block-scrub-interval 2w", "from 1s to 365d")]
    [InlineData("--database-blocks much", "must be a size")]
    [InlineData("--check --data store\0", "--data is not valid: it contains the character U+0000")]
    [InlineData("--backup-target main=file:a\0", "--backup-target is not valid: it contains the character U+0000")]
    [InlineData("--data=", "--data (empty)")]
    [InlineData("--buckets 63x", "--buckets 63x")]
    [InlineData("--buckets 63", "63 must be a power of two")]
    [InlineData("--buckets -4", "--buckets -4")]
    [InlineData("--buckets 131072", "131072 must be a power of two")]
    [InlineData("--primary dc9", "dc9 must be one of the peers")]
    [InlineData("--http-port 65534", "--http-port 65534")]
    [InlineData("--peer-port 0", "--peer-port 0")]
    [InlineData("--http-port 5200", "overlap")]
    [InlineData("--disk-reserve 51%", "--disk-reserve 51% is not valid")]
    [InlineData("--disk-reserve 5", "--disk-reserve 5 is not valid")]
    [InlineData("--disk-reserve 9999999999TB", "--disk-reserve 9999999999TB is not valid")]
    [InlineData("--log-level loud", "--log-level loud")]
    [InlineData("--log-level 3", "--log-level 3")]
    [InlineData("--http-certificate a.pem", "--http-certificate a.pem needs --http-key FILE")]
    [InlineData("--http-key a.key", "--http-key a.key needs --http-certificate FILE")]
    [InlineData("--http-client-authority ca.pem", "--http-client-authority ca.pem needs --http-certificate FILE")]
    [InlineData("--oidc-issuer https://login.example", "--oidc-issuer https://login.example needs --oidc-audience TEXT")]
    [InlineData("--oidc-audience store", "--oidc-audience store needs --oidc-issuer URL")]
    [InlineData("--oidc-issuer http://login.example --oidc-audience store", "http is allowed only on loopback")]
    [InlineData("--oidc-issuer https://login.example?realm=a --oidc-audience store", "without a query")]
    [InlineData("--http-certificate a --http-key b --http-client-authority ca --peer-authority ca", "Use a separate authority for clients")]
    [InlineData("--insecure-peers=maybe", "--insecure-peers maybe")]
    [InlineData("--datacenter dc1 --engine orleans --http 127.0.0.1:1 --clustering postgres", "--clustering postgres needs --postgres CONNECTION")]
    [InlineData(
        "--datacenter dc1 --engine orleans --http 127.0.0.1:1 --clustering gossip", "--clustering gossip is not valid: it must be one of localhost, postgres")]
    [InlineData("--seed 127.0.0.1:2", "--seed 127.0.0.1:2 applies only with --datacenter")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --seed 127.0.0.1:2,first", "is not valid: it must be HOST:PORT")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --peers dc1=127.0.0.1:3 --seed 127.0.0.1:2", "--seed 127.0.0.1:2 applies only to the Orleans engine")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --seed 127.0.0.1:2 --storage postgres --postgres Host=a;Database=b", "only to silos with their own disks")]
    [InlineData("--silos 5", "--silos 5 is not valid: it must be a whole number from 1 to 4")]
    [InlineData("--silos 2 --http-port 5197", "The HTTP ports 5197 to 5202 and the gateway ports 5201 to 5206 overlap")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --clustering postgres --silo-timeout 1s", "--silo-timeout 1s is not valid")]
    [InlineData("--engine orleans --clustering localhost", "--clustering localhost applies only with --datacenter")]
    [InlineData("--engine embedded --clustering postgres", "--clustering postgres applies only to the Orleans engine, but the engine is embedded")]
    [InlineData("--peer-port 9101 --gateway-port 9001", "--gateway-port 9001 applies only to the Orleans engine, but the engine is embedded")]
    [InlineData(
        "--datacenter dc1 --engine orleans --http 127.0.0.1:1 --peers dc1=a:1",
        "--peers dc1=a:1 applies only to the embedded engine, but the engine is orleans")]
    [InlineData("--datacenter dc1 --engine orleans --http 127.0.0.1:1 --remotes dc1=127.0.0.1:1", "must not name this one, dc1")]
    [InlineData("--datacenter dc1 --engine orleans --http 127.0.0.1:1 --remotes dc2", "Each entry must be NAME=HOST:PORT")]
    [InlineData("--datacenter dc1 --engine orleans --http 127.0.0.1:1 --remotes dc2=10.0.0.1:1", "need mutual TLS")]
    [InlineData("--datacenter dc1 --engine orleans --http 127.0.0.1:1 --advertise 0.0.0.0", "--advertise 0.0.0.0")]
    [InlineData("--engine orleans --silo-port 5203", "overlap")]
    [InlineData("--engine orleans --primary dc9", "dc9 must be one of the peers")]
    [InlineData("--engine akka", "--engine akka")]
    [InlineData("--storage postgres", "--storage postgres needs --postgres CONNECTION")]
    [InlineData("--blocks a", "each folder of --blocks a must contain {datacenter}")]
    [InlineData(Reading.One + " --blocks a,b,a/", "is named twice for blocks")]
    [InlineData(Reading.One + " --blocks a,,b", "a folder for blocks must not be empty")]
    [InlineData("--storage tape", "--storage tape is not valid: it must be one of files, postgres")]
    [InlineData("--postgres Host=a;Database=b", "--postgres applies only with --storage postgres")]
    [InlineData("--storage postgres --postgres Host=a;Database=b", "must contain {datacenter}")]
    [InlineData("--storage postgres --postgres Host=a_{datacenter}", "it must specify a database")]
    [InlineData("--storage postgres --postgres Hoast={datacenter}", "connection string is not valid")]
    [InlineData("--http 127.0.0.1:1", "--http 127.0.0.1:1 applies only with --datacenter")]
    [InlineData("--peer 127.0.0.1:1", "--peer 127.0.0.1:1 applies only with --datacenter")]
    [InlineData("--datacenter dc1 --peers dc1=127.0.0.1:1", "--datacenter dc1 needs --http")]
    [InlineData("--engine embedded --datacenter dc1 --http 127.0.0.1:1", "--datacenter dc1 needs --peers")]
    [InlineData(Reading.One + " --http-port 1", "--http-port 1 applies only to three datacenters")]
    [InlineData(Reading.One + " --peer 127.0.0.1:0", "--peer 127.0.0.1:0")]
    [InlineData("--datacenter dc9 --http 127.0.0.1:1 --peers dc1=127.0.0.1:1,dc2=127.0.0.1:2", "dc9")]
    [InlineData("--datacenter dc1 --http example.org:1 --peers dc1=127.0.0.1:1", "--http example.org:1")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --peers dc1=127.0.0.1:1,,dc2", "\"dc2\"")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --peers dc1=127.0.0.1:1,dc1=127.0.0.1:2", "dc1 twice")]
    [InlineData("--datacenter ../x --http 127.0.0.1:1 --peers ../x=127.0.0.1:1", "../x")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --peers dc1=10.0.0.1:1", "need mutual TLS")]
    [InlineData(Reading.One + " --peer 0.0.0.0:1", "need mutual TLS")]
    [InlineData(Reading.One + " --peer-certificate c", "must be set together")]
    [InlineData("--encryption-key-file a --encryption-key-command b", "only one source")]
    [InlineData(Reading.One + " --encryption-key-file a --encryption-key-command b", "only one source")]
    [InlineData("--encryption-key-file=", "--encryption-key-file (empty)")]
    public void Mistake_IsNamedWithItsValue(string arguments, string expected) =>
        Assert.Contains(expected, Reading.Complaint(arguments), StringComparison.Ordinal);

    [Fact]
    public void Mistakes_AreAllInOneMessage_WhateverTheirSource()
    {
        var complaint = Reading.Complaint(
            "--nonsense --buckets 63", new() { ["ORLEANSSTORE__LOGLEVEL"] = "loud", ["ORLEANSSTORE__BUCKET"] = "1" },
            """{ "OrleansStore": { "HttpPort": "x", "Shards": 3, "Data": [] } }""");

        string[] expected = ["--nonsense", "63", "ORLEANSSTORE__LOGLEVEL loud", "ORLEANSSTORE__BUCKET ", "OrleansStore:HttpPort x", "OrleansStore:Shards",
            "OrleansStore:Data has the JSON type Array"];
        Assert.All(expected, part => Assert.Contains(part, complaint, StringComparison.Ordinal));
        Assert.StartsWith($"{expected.Length} errors", complaint, StringComparison.Ordinal);
    }

    // One underscore is what other programs have.
    [Theory]
    [InlineData("ORLEANSSTORE_DATA", "ORLEANSSTORE__DATA")]
    [InlineData("orleansstore_http_port", "ORLEANSSTORE__HTTPPORT")]
    [InlineData("ORLEANSSTORE__HTTP_PORT", "ORLEANSSTORE__HTTPPORT")]
    public void Variable_WithOtherUnderscores_IsNamedWithTheRightOne(string name, string expected) =>
        Assert.Contains(expected, Reading.Complaint(string.Empty, new() { [name] = "x" }), StringComparison.Ordinal);

    [Fact]
    public void Variable_OfAnotherProgram_SaysNothing() => Reading.Settings(string.Empty, new() { ["ORLEANSSTORE_TOKEN"] = "x", ["ORLEANSSTOREDUMP"] = "1" });

    [Theory]
    [InlineData("{", "cannot be read")]
    [InlineData("""{ "OrleansStore": { "Config": "a.json" } }""", "OrleansStore:Config cannot be given in a file")]
    [InlineData("[]", "must contain a JSON object")]
    [InlineData("""{ "OrleansStore": 1 }""", "must be an object")]
    [InlineData("""{ "OrleansStore": { "Peers": { "dc1": 5 } } }""", "OrleansStore:Peers has the JSON type Object")]
    public void File_IsRefused_WhenItIsNotWhatItShouldBe(string json, string expected) =>
        Assert.Contains(expected, Reading.Complaint(string.Empty, json: json), StringComparison.Ordinal);
}
