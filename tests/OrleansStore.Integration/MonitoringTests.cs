using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using OrleansStore.Integration.Deployment;
using OrleansStore.Service.Availability;

namespace OrleansStore.Integration;

/// <summary>The alert rules and the dashboard in <c>infra/monitoring</c>.</summary>
public sealed partial class MonitoringTests
{
    private static readonly string Folder = Repository.PathOf("infra/monitoring");
    private static readonly string Rules = File.ReadAllText(Path.Combine(Folder, "alerts.yml"));

    [Fact]
    public void EveryAlert_HasATestAndASectionInTheRunbook()
    {
        var tests = File.ReadAllText(Path.Combine(Folder, "alerts.test.yml"));
        var runbook = File.ReadAllLines(Repository.PathOf("infra/docs/operate/runbook.md"));
        var alerts = AlertName().Matches(Rules).Select(match => match.Groups[1].Value).ToList();

        Assert.Equal(alerts, runbook.Where(line => line.StartsWith("### ", StringComparison.Ordinal)).Select(line => line[4..]));
        Assert.All(alerts, alert => Assert.Contains($"- alertname: {alert}\n", tests, StringComparison.Ordinal));
    }

    [Fact]
    public void EveryStatusCode_IsNamedInTheRunbook()
    {
        var runbook = File.ReadAllText(Repository.PathOf("infra/docs/operate/runbook.md"));
        var codes = typeof(ReadinessCodes).GetFields().Select(constant => constant.GetValue(null)).OfType<string>().ToList();
        var missing = codes.FindAll(code => !runbook.Contains($"`{code}`", StringComparison.Ordinal));

        Assert.Contains(ReadinessCodes.NoMajority, codes);
        Assert.True(missing.Count == 0, $"The runbook does not name these codes: {string.Join(", ", missing)}");
    }

    // Over a range, a stat panel shows the last value of a series that has ended, so a dead datacenter would stay green.
    [Fact]
    public void Dashboard_ShowsThePresentInItsStats_AndUsesOnlyDocumentedMetrics()
    {
        var reference = File.ReadAllText(Repository.PathOf("infra/docs/reference/metrics.md"));
        var stats = Panels().Where(panel => panel.Text("type") == "stat").SelectMany(panel => panel.Items("targets"));

        Assert.All(stats, target => Assert.True(target["instant"]?.GetValue<bool>()));
        Assert.All(Panels().SelectMany(QueriesOf).SelectMany(query => MetricName().Matches(query)), name =>
            Assert.Contains($"`{name.Value.Replace("seconds_bucket", "seconds", StringComparison.Ordinal)}`", reference, StringComparison.Ordinal));
    }

    [ProgramFact("promtool")]
    public async Task Rules_PassTheirUnitTests()
    {
        await ProgramRun.SucceedAsync(Folder, "promtool", "check", "config", "prometheus.yml");
        await ProgramRun.SucceedAsync(Folder, "promtool", "test", "rules", "alerts.test.yml");
    }

    [ProgramFact("prometheus", "prometheus-alertmanager"), Trait("Category", "Slow")]
    public Task Prometheus_AnswersEveryQuery_AndAlertsWhenADatacenterDies_OnOrleans() => QueryAndKillAsync(ServerEngine.Orleans);

    [ProgramFact("prometheus", "prometheus-alertmanager"), Trait("Category", "Slow"), Trait("Category", "Long")]
    public Task Prometheus_AnswersEveryQuery_AndAlertsWhenADatacenterDies_OnTheEmbeddedEngine() => QueryAndKillAsync(ServerEngine.Embedded);

    private static async Task QueryAndKillAsync(ServerEngine engine)
    {
        using var folder = new TestFolder();
        await using var cluster = await engine.StartAsync(_ => $"--buckets 4 --backup-target main=file:{folder.Child("backups")}");
        Assert.Equal(HttpStatusCode.OK, (await cluster.Clients[0].SendAsync("POST", "/v1/queues/mails/jobs", """{"value":1}""")).Status);
        var port = FreePorts.Take(2);
        var (prometheusAddress, alertmanagerAddress) = ($"127.0.0.1:{port}", $"127.0.0.1:{port + 1}");
        Configure(folder, cluster, alertmanagerAddress);
        await using var alertmanagerRun = new ProgramRun(
            folder.Path, "prometheus-alertmanager", "--config.file=alertmanager.yml", "--storage.path=alerts", $"--web.listen-address={alertmanagerAddress}",
            "--cluster.listen-address=");
        await using var prometheusRun = new ProgramRun(
            folder.Path, "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series", $"--web.listen-address={prometheusAddress}");
        using var prometheus = new StoreClient(new Uri($"http://{prometheusAddress}"));
        using var alertmanager = new StoreClient(new Uri($"http://{alertmanagerAddress}"));

        foreach (var query in Panels().SelectMany(QueriesOf).Concat(AlwaysExportedRuleMetrics()))
        {
            await Until.TrueAsync($"{query} returns data", async () =>
            {
                await cluster.Clients[0].SendAsync("PUT", "/v1/files/file", new string('x', 10_000));
                var answer = await prometheus.TrySendAsync("GET", $"/api/v1/query?query={Uri.EscapeDataString(query)}");
                return answer?.Status == HttpStatusCode.OK && (NeedsTlsOrAFront(query) || answer.Body.Contains("\"value\"", StringComparison.Ordinal));
            });
        }

        await ShowsAsync(prometheus, ("Processes down", "0"), ("Ready", "dc1=1 dc2=1 dc3=1"), ("Unreachable peers", "0"), ("Backups fail", "main=0"));
        await ShowsAsync(prometheus, ("Jobs", "default=mails=dead=0 default=mails=delayed=0 default=mails=due=1 default=mails=running=0"));

        await cluster[2].KillAsync();

        await ShowsAsync(prometheus, ("Processes down", "1"), ("Ready", "dc1=1 dc2=1 dc3=0"), ("Unreachable peers", "1"));
        await Until.TrueAsync("only two links have a round trip", async () => (await ReadAsync(prometheus, "Round trip")).Count == 2);
        await Until.TrueAsync("dc1 names the cause", async () => (await cluster.Clients[0].SendAsync("GET", "/health/ready")).Body is var health
            && health.Contains("refused", StringComparison.OrdinalIgnoreCase) && health.Contains("down since", StringComparison.Ordinal));
        string[] expected = ["OrleansStoreDown", cluster.Clients[2].Address.Authority, "OrleansStoreLinkDown", "dc1 has no link to dc3."];
        await Until.TrueAsync("the alerts have arrived", async () =>
            (await alertmanager.TrySendAsync("GET", "/api/v2/alerts"))?.Body is { } alerts
            && expected.All(text => alerts.Contains(text, StringComparison.Ordinal)));

        await cluster[1].KillAsync();

        await ShowsAsync(prometheus, ("Processes down", "2"), ("Ready", "dc1=0 dc2=0 dc3=0"), ("Unreachable peers", "2"));
    }

    private static async Task ShowsAsync(StoreClient prometheus, params (string Panel, string Values)[] expected)
    {
        foreach (var (panel, values) in expected)
        {
            await Until.TrueAsync($"{panel} shows {values}", async () => string.Join(' ', await ReadAsync(prometheus, panel)) == values);
        }
    }

    /// <summary>Returns the present series of a panel, each as its labels and its value.</summary>
    private static async Task<List<string>> ReadAsync(StoreClient prometheus, string title)
    {
        var query = QueriesOf(Panels().Single(panel => panel.Text("title") == title)).Single();
        var answer = JsonNode.Parse((await prometheus.SendAsync("GET", $"/api/v1/query?query={Uri.EscapeDataString(query)}")).Body)!;
        return
        [
            .. answer.Items("data.result")
                .Select(series => string.Concat(series.At("metric").AsObject().Select(label => $"{label.Value}=")) + series.Text("value.1"))
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Writes the shipped configuration with the addresses of the test, and with times of one second.</summary>
    private static void Configure(TestFolder folder, ProcessGroup cluster, string alertmanager)
    {
        var targets = string.Join(", ", cluster.Clients.Select(client => client.Address.Authority));
        File.WriteAllText(folder.Child("prometheus.yml"), File.ReadAllText(Path.Combine(Folder, "prometheus.yml"))
            .Replace("127.0.0.1:5101, 127.0.0.1:5102, 127.0.0.1:5103", targets, StringComparison.Ordinal)
            .Replace("127.0.0.1:9093", alertmanager, StringComparison.Ordinal)
            .Replace("15s", "1s", StringComparison.Ordinal));
        File.WriteAllText(folder.Child("alerts.yml"), PendingTime().Replace(Rules, "for: 1s"));
        File.WriteAllText(folder.Child("alertmanager.yml"), "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n");
    }

    private static IEnumerable<JsonNode> Panels() =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(Folder, "dashboard.json")))!.Items("panels").Where(panel => panel.Text("type") != "row");

    private static IEnumerable<string> QueriesOf(JsonNode panel) => panel.Items("targets").Select(target =>
        target.Text("expr").Replace("$datacenter", ".+", StringComparison.Ordinal).Replace("$__rate_interval", "1m", StringComparison.Ordinal));

    private static bool NeedsTlsOrAFront(string query) =>
        ((string[])["_certificate_", "_s3_", "_etcd_", "_consul_"]).Any(part => query.Contains(part, StringComparison.Ordinal));

    // A healthy store without TLS, fronts and a backup target has no metrics of reasons, bad copies, certificates, fronts and backups.
    private static IEnumerable<string> AlwaysExportedRuleMetrics() => MetricName().Matches(Rules).Select(match => match.Value).Distinct()
        .Where(name => !name.EndsWith("_reasons", StringComparison.Ordinal) && !name.Contains("certificate", StringComparison.Ordinal))
        .Where(name => name.Split('_')[1] is not ("s3" or "etcd" or "consul") && !name.Contains("bad_copies", StringComparison.Ordinal))
        .Where(name => !name.StartsWith("orleansstore_backup_", StringComparison.Ordinal));

    [GeneratedRegex(@"- alert: (\w+)")]
    private static partial Regex AlertName();

    [GeneratedRegex(@"for: \d+[smh]")]
    private static partial Regex PendingTime();

    [GeneratedRegex(@"orleansstore_\w+")]
    private static partial Regex MetricName();
}
