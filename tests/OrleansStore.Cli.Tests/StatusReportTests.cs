using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Status;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Tests;

/// <summary>The JSON output of <c>ostore status</c> keeps its members and their order.</summary>
[Trait("Category", "Unit")]
public sealed class StatusReportTests
{
    [Theory, InlineData("dc1", "1 absent"), InlineData("dc1,dc1-2", "1 on other silos")]
    public void Text_CallsAReplicaAbsent_OnlyIfTheDatacenterHasNoOtherSilo(string silos, string expected)
    {
        var status = new StatusAnswer("dc1", "s", 2, [new(1, "dc1", 1, silos.Split(','))], [], [new(7, "dc1", null, 0, 0, 0, "absent", ["dc1"])], true, []);
        EndpointStatus own = new(new("http://a"), status with { Silo = "dc1" }, null);

        Assert.Contains(expected, string.Join('\n', StatusText.Lines([own], withBuckets: false)), StringComparison.Ordinal);
    }

    [Fact]
    public void Text_SaysThatTheMemoryIsTheHeap() =>
        Assert.Matches("(?i)release +heap", string.Join('\n', SiloView.Table([new SiloView("dc1", null, [], null)]).Lines()));

    [Fact]
    public void Text_NamesTheSiloThatAnswers_AndASilentOne()
    {
        var status = new StatusAnswer(
            "dc1", "s", 2, [new(1, "dc1", 1, ["dc1-2", "dc1-3"])], [new("dc1-3", "down", "reset", null, null, 0, 0, 0, 0)], [], true, []);
        EndpointStatus own = new(new("http://a"), status with { Silo = "dc1-2" }, null) { Silos = [new("dc1", "dc1-2", 1, true, [], [], [], [], 0)] };

        var text = string.Join('\n', StatusText.Lines([own], withBuckets: false));

        Assert.Matches("dc1-2 to dc1-3 +down", text);
        Assert.Matches(@"dc1 \(dc1-3\).*no report", text);
    }

    [Fact]
    public void Text_ShowsTheBestReportOfABackupTarget_AndItsWarnings()
    {
        var stale = new BackupStatusEntry("main", true, TimeSpan.FromSeconds(30), new RestorableEntry("id", default, 151, ["orders"]));
        EndpointStatus endpoint = new(new("http://a"), null, null);

        var text = string.Join('\n', BackupStatusText.Lines(
            [endpoint with { Backups = [new("main", false), new("nfs", false)] }, endpoint with { Backups = [stale] }]));

        Assert.Matches(@"main +30s +2m +id\nnfs +- +- +unknown.*\n.* is 2m old.*\n.*keyspace set orders --history-bytes", text);
        Assert.StartsWith("warning: main has a schedule", BackupStatusText.Lines([endpoint with { Backups = [stale with { Restorable = null }] }]).Last());
        Assert.EndsWith("retention. A gap.", BackupStatusText.Lines([endpoint with { Backups = [new("main", true, PruningWaits: "A gap.")] }]).Last());
    }

    [Fact]
    public void Report_HasTheReleasedFormat()
    {
        var status = new StatusAnswer(
            "dc1", null, 2, [], [new("dc2", "down", "reset", null, null, 3, 4, 5, 6)], [new(7, "dc1", null, 1, 2, 0, "hibernated", ["dc1"])], true, [],
            [new("k", 1, 4, "ring", "active", "", 0, 0, ["dc2"])]);
        using var output = new MemoryStream();
        using (var json = new Utf8JsonWriter(output))
        {
            json.WriteStartObject();
            StatusReport.Write(json, [new(new Uri("http://a"), status, null), new(new Uri("http://b"), null, "is down")], withBuckets: true);
            json.WriteEndObject();
        }

        const string expected = """
            {"datacenters":[{"endpoint":"http://a","datacenter":"dc1","storeId":null,"epoch":2,"ready":true,"reasons":[],"bucketCount":1,"leads":0,
            "primaryOf":1,"replicas":{"hibernated":1},
            "links":[{"peer":"dc2","state":"down","reason":"reset","roundTripMs":null,"skewMs":null,"queuedBytes":3}],
            "keyspaces":[{"name":"k","buckets":4,"primary":"ring","state":"active","policy":"","led":0,"withoutMajority":0,"unreachable":["dc2"],
            "followsCallers":false,"trouble":"continues without dc2"}],
            "buckets":[{"id":7,"primary":"dc1","leader":null,"term":1,"commit":2,"applied":0,"state":"hibernated"}]},
            {"endpoint":"http://b","problem":"is down"}],"silos":[]}
            """;
        Assert.Equal(expected.ReplaceLineEndings(""), Encoding.UTF8.GetString(output.ToArray()));
    }

    [Theory, InlineData(1, true, false), InlineData(2, true, true), InlineData(1, false, true)]
    public void Status_Fails_IfTheStorageOfMostDatacentersIsStalled(int stalled, bool hasHealthyPeer, bool fails)
    {
        string[] names = ["dc1", "dc2", "dc3"];
        var status = new StatusAnswer(
            "dc1", "s", 2, [.. names.Select(static (name, i) => new DatacenterEntry((ushort)(i + 1), name, 1))], [], [], true, []);
        ReasonEntry stall = new("storage-stalled", "It hangs.", Blocking: hasHealthyPeer);
        var silos = names.Select((name, i) => new SiloEntry(name, name, 1, true, i < stalled ? [stall] : [], [], [], [], 0));

        var failure = Record.Exception(() => Cli.Administration.StatusCommand.CheckStorage([new(new("http://a"), status, null) { Silos = [.. silos] }]));

        Assert.Equal(fails, failure?.Message.Contains("does not respond", StringComparison.Ordinal) == true);
    }
}
