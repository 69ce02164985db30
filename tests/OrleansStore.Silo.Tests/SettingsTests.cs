using System.Net;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Links;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit"), Trait("Category", "Quick")]
public sealed class SettingsTests
{
    [Fact]
    public void Settings_AreThreeDatacentersOnLoopback_WhenNothingIsGiven()
    {
        var settings = Reading.Settings(string.Empty);

        Assert.Equal(["dc1", "dc2", "dc3"], settings.Datacenters.Select(datacenter => datacenter.Datacenter));
        Assert.Equal([5101, 5102, 5103], settings.Datacenters.Select(datacenter => datacenter.Http.Port));
        Assert.All(settings.Datacenters, datacenter => Assert.Equal(IPAddress.Loopback, datacenter.Http.Address));
        Assert.Equal([5201, 5202, 5203], settings.Datacenters.Select(datacenter => datacenter.Orleans().GatewayPort));
        var store = settings.Datacenters[2].Orleans().Store;
        Assert.Equal("data", store.DataDirectory);
        Assert.Null(store.BucketCount);
        Assert.Null(store.Primary);
        Assert.Equal(LogLevel.Information, settings.LogLevel);
    }

    [Theory]
    [InlineData("134217728", 128L << 20)]
    [InlineData("512M", 512L << 20)]
    [InlineData("8g", 8L << 30)]
    public void MemoryLimit_ReachesBothEngines(string text, long bytes)
    {
        Assert.Equal(bytes, Reading.Settings($"--memory-limit {text}").Datacenters[0].Orleans().Store.Buckets.MemoryLimitBytes);
        Assert.Equal(bytes, Reading.Settings($"--engine embedded --memory-limit {text}").Datacenters[0].Engine().Buckets.MemoryLimitBytes);
    }

    [Fact]
    public void WriteBuffer_ReachesBothEngines()
    {
        Assert.Equal(1 << 20, Reading.Settings("--write-buffer 1MiB").Datacenters[0].Orleans().Store.Buckets.Tables.WriteBufferBytes);
        Assert.Equal(1 << 20, Reading.Settings("--engine embedded --write-buffer 1MiB").Datacenters[0].Engine().Buckets.Tables.WriteBufferBytes);
        Assert.Contains("at least 64KiB", Reading.Complaint("--write-buffer 64"), StringComparison.Ordinal);
    }

    [Fact]
    public void CorsOrigins_AreAList_AndAreValidated()
    {
        Assert.Empty(Reading.Settings("").CorsOrigins);
        Assert.Equal(["https://a.example", "http://localhost:3000"], Reading.Settings("--cors-origins https://a.example,http://localhost:3000").CorsOrigins);
        Assert.Contains("without a path", Reading.Complaint("--cors-origins https://a.example,b.example"), StringComparison.Ordinal);
    }

    [Fact]
    public void Ports_AreShifted_WhenTheFirstOfARangeIsGiven()
    {
        var settings = Reading.Settings("--http-port 8001 --peer-port=9001");

        Assert.Equal([8001, 8002, 8003], settings.Datacenters.Select(datacenter => datacenter.Http.Port));
        Assert.Equal(new PeerEndpoint("127.0.0.1", 9003), settings.Datacenters[0].Engine().Peers["dc3"]);
    }

    [Fact]
    public void HttpPorts_AreAnyFreeOnes_WhenTheFirstIsZero() =>
        Assert.All(Reading.Settings("--http-port 0").Datacenters, datacenter => Assert.Equal(0, datacenter.Http.Port));

    [Fact]
    public void Settings_AreOneDatacenter_WhenItIsNamed()
    {
        var settings = Reading.Settings($"{Reading.One} --peer 0.0.0.0:6000 --insecure-peers --data d --buckets 128 --primary dc2 --log-level WARNING");

        var (engine, http) = (EmbeddedSettings)Assert.Single(settings.Datacenters);
        Assert.Equal("dc1", engine.Datacenter);
        Assert.Equal(IPEndPoint.Parse("127.0.0.1:5101"), http);
        Assert.Equal(new PeerEndpoint("0.0.0.0", 6000), engine.Listen);
        Assert.Equal(3, engine.Peers.Count);
        Assert.True(engine.Security.InsecurePeers);
        Assert.Equal("d", engine.DataDirectory);
        Assert.Equal(128, engine.BucketCount);
        Assert.Equal("dc2", engine.Primary);
        Assert.Equal(LogLevel.Warning, settings.LogLevel);
    }

    [Theory]
    [InlineData("2GB", 0, 2_000_000_000L)]
    [InlineData("512MiB", 0, 512L << 20)]
    [InlineData("10%", 10, 0L)]
    public void DiskReserve_ReachesBothEngines(string text, int percent, long bytes)
    {
        foreach (var storage in new[]
        {
            Reading.Settings($"{Reading.One} --disk-reserve {text}").Datacenters[0].Engine().Storage,
            Reading.Settings($"--engine orleans --disk-reserve {text}").Datacenters[2].Orleans().Store.Storage,
        })
        {
            storage.Validate();
            Assert.Equal((percent, bytes), (storage.ReservePercent, storage.MinReserveBytes));
        }
    }

    [Fact]
    public void Certificates_ReachTheEngine()
    {
        var security = Reading.Settings($"{Reading.One} --peer-certificate c --peer-key k --peer-authority a").Datacenters[0].Engine().Security;

        Assert.Equal(("c", "k", "a"), (security.CertificatePath, security.KeyPath, security.AuthorityPath));
    }

    [Fact]
    public void Flag_CountsMoreThanVariable_AndVariableMoreThanFile()
    {
        const string Json = """{ "OrleansStore": { "Data": "file", "Buckets": 16, "Primary": "dc3" } }""";
        var engine = Reading.Settings(
            "--data flag", new() { ["ORLEANSSTORE__DATA"] = "variable", ["ORLEANSSTORE__BUCKETS"] = "32" }, Json).Datacenters[0].Orleans().Store;

        Assert.Equal(("flag", 32, "dc3"), (engine.DataDirectory, engine.BucketCount, engine.Primary));
    }

    [Fact]
    public void Everything_CanComeFromVariables()
    {
        var (engine, http) = (EmbeddedSettings)Reading.Settings(
            string.Empty,
            new()
            {
                ["ORLEANSSTORE__ENGINE"] = "embedded",
                ["ORLEANSSTORE__STORAGE"] = "files",
                ["ORLEANSSTORE__DATACENTER"] = "b",
                ["ORLEANSSTORE__HTTP"] = "[::1]:80",
                ["ORLEANSSTORE__PEER"] = "localhost:81",
                ["ORLEANSSTORE__PEERS"] = "a=127.0.0.1:1, b=127.0.0.1:2",
                ["ORLEANSSTORE__DATA"] = "x",
                ["ORLEANSSTORE__BUCKETS"] = "1024",
                ["ORLEANSSTORE__PRIMARY"] = "a",
                ["OTHER__HTTP"] = "nonsense",
            }).Datacenters.Single();

        Assert.Equal(("b", "x", 1024, "a"), (engine.Datacenter, engine.DataDirectory, engine.BucketCount, engine.Primary));
        Assert.Equal(IPEndPoint.Parse("[::1]:80"), http);
        Assert.Equal(new PeerEndpoint("localhost", 81), engine.Listen);
    }

    [Fact]
    public void File_MayHoldCommentsOtherSectionsAndPeersAsAnObject()
    {
        const string Json = """
            {
              // Comment.
              "Other": { "Buckets": "nonsense" },
              "OrleansStore": { "datacenter": "dc1", "Http": "localhost:1", "InsecurePeers": true,
                "Peers": { "dc1": "dc1.example:5", "dc2": "dc2.example:6" }, },
            }
            """;
        var engine = Reading.Settings(string.Empty, json: Json).Datacenters.Single().Engine();

        Assert.Equal(new PeerEndpoint("dc2.example", 6), engine.Peers["dc2"]);
        Assert.True(engine.Security.InsecurePeers);
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("--nonsense -h")]
    public void Help_NamesEveryFlag_WhateverElseIsGiven(string arguments)
    {
        var help = Reading.Of(arguments).Information!;

        Assert.All(SettingDefinitions.All, definition => Assert.Contains(definition.Flag + " ", help, StringComparison.Ordinal));
    }

    [Fact]
    public void ThreeDatacenters_RunOnOrleansClustersOnLoopback()
    {
        var second = Reading.Settings("--gateway-port 9001").Datacenters[1].Orleans();
        Assert.Equal(("dc2", 5302, 9002), (second.Store.Datacenter, second.SiloPort, second.GatewayPort));
        Assert.Equal([new PeerEndpoint("127.0.0.1", 9001)], second.Store.Remotes["dc1"]);
        Assert.Equal(["dc1", "dc3"], second.Store.Remotes.Keys.Order(StringComparer.Ordinal));
    }

    // What ran on the embedded engine before there was a choice still does.
    [Theory]
    [InlineData("", true)]
    [InlineData("--http-port 6101", true)]
    [InlineData("--peer-port 6201", false)]
    [InlineData("--engine embedded", false)]
    [InlineData(Reading.One, false)]
    [InlineData("--datacenter dc1 --http 127.0.0.1:5101 --remotes dc2=127.0.0.1:5202", true)]
    public void Engine_IsTheOneWhoseSettingsAreGiven(string arguments, bool isOrleans) =>
        Assert.Equal(isOrleans, Reading.Settings(arguments).Datacenters[0] is OrleansSettings);

    [Fact]
    public void SiloPorts_MakeWayForHttpPorts() =>
        Assert.Equal(5401, Reading.Settings("--http-port 5301").Datacenters[0].Orleans().SiloPort);

    [Fact]
    public void Version_IsThatOfTheBuild() => Assert.Matches(@"^OrleansStore \d+\.\d+\.\d+$", Reading.Of("--version").Information);

    [Fact]
    public void NamedFile_CountsMoreThanTheOneOfTheProgram_AndLessThanFlags()
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, """{ "OrleansStore": { "HttpPort": 7001, "LogFormat": "json", "LogLevel": "warning" } }""");
            var settings = Reading.Settings($"--config {path} --log-level error", json: """{ "OrleansStore": { "HttpPort": 8001, "Data": "elsewhere" } }""");

            Assert.Equal((7001, LogFormat.Json, Microsoft.Extensions.Logging.LogLevel.Error),
                (settings.Datacenters[0].Http.Port, settings.LogFormat, settings.LogLevel));
            Assert.Equal("elsewhere", settings.DataDirectory);
        }
        finally
        {
            File.Delete(path);
        }

        Assert.Contains("the file does not exist", Reading.Complaint($"--config {path}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true, null)]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1", true, null)]
    [InlineData("--peer-port 9001", false, "--peer-port selects the embedded engine")]
    [InlineData("--datacenter dc1 --http 127.0.0.1:1 --peers dc1=127.0.0.1:2", false, "--peers selects the embedded engine")]
    [InlineData("--engine embedded --peer-port 9001", false, null)]
    public void EmbeddedEngine_IsNeverSelectedSilently(string flags, bool isOrleans, string? notice)
    {
        var reading = Reading.Of(flags);

        Assert.Equal(isOrleans, reading.Settings!.Datacenters[0] is not EmbeddedSettings);
        Assert.Equal(notice, reading.Warnings.SingleOrDefault()?.Split(',')[0]);
    }

    [Fact]
    public void File_InACodePage_IsRefused_OnlyIfASettingWouldChange()
    {
        using var folder = new TestFolder();
        var path = Path.Join(folder.Path, "settings.json");

        File.WriteAllText(path, "// Größe\r\n{ \"OrleansStore\": { \"Data\": \"size\" } }\r\n", System.Text.Encoding.Latin1);
        Assert.Equal("size", Reading.Settings($"--config {path}").DataDirectory);

        File.WriteAllText(path, """{ "OrleansStore": { "Data": "größe" } }""", System.Text.Encoding.Latin1);
        Assert.Contains("OrleansStore:Data is not valid UTF-8", Reading.Complaint($"--config {path}"), StringComparison.Ordinal);
    }

    // As editors and shells of Windows write files.
    [Fact]
    public void File_IsRead_InTheEncodingsThatPeopleSaveItIn()
    {
        const string json = """{ "OrleansStore": { "Data": "größe" } }""";
        foreach (var encoding in (System.Text.Encoding[])[new System.Text.UTF8Encoding(true), System.Text.Encoding.Unicode,
            System.Text.Encoding.BigEndianUnicode])
        {
            var path = Path.GetTempFileName();
            try
            {
                File.WriteAllText(path, json, encoding);
                Assert.Equal("größe", Reading.Settings($"--config {path}").DataDirectory);
            }
            finally
            {
                File.Delete(path);
            }
        }
    }
}
