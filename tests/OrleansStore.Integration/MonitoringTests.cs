using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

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

    [ProgramFact("promtool")]
    public async Task Rules_PassTheirUnitTests()
    {
        await ProgramRun.SucceedAsync(Folder, "promtool", "check", "config", "prometheus.yml");
        await ProgramRun.SucceedAsync(Folder, "promtool", "test", "rules", "alerts.test.yml");
    }

    [ProgramFact("prometheus", "prometheus-alertmanager"), Trait("Category", "Slow")]
    public async Task Prometheus_AnswersEveryQuery_AndAlertsWhenADatacenterDies()
    {
        using var folder = new TestFolder();
        await using var cluster = await Cluster.StartAsync(_ => "--buckets 4");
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

        foreach (var query in DashboardQueries().Concat(AlwaysExportedRuleMetrics()))
        {
            await Until.TrueAsync($"{query} returns data", async () =>
            {
                await cluster.Clients[0].SendAsync("PUT", "/v1/files/file", new string('x', 10_000));
                var answer = await prometheus.TrySendAsync("GET", $"/api/v1/query?query={Uri.EscapeDataString(query)}");
                return answer?.Status == HttpStatusCode.OK && answer.Body.Contains("\"value\"", StringComparison.Ordinal);
            });
        }

        await cluster[2].KillAsync();

        string[] expected = ["OrleansStoreDown", cluster.Clients[2].Address.Authority, "OrleansStoreLinkDown", "dc1 has no link to dc3."];
        await Until.TrueAsync("the alerts have arrived", async () =>
            (await alertmanager.TrySendAsync("GET", "/api/v2/alerts"))?.Body is { } alerts
            && expected.All(text => alerts.Contains(text, StringComparison.Ordinal)));
    }

    /// <summary>Writes the shipped configuration with the addresses of the test, and with times of one second.</summary>
    private static void Configure(TestFolder folder, Cluster cluster, string alertmanager)
    {
        var targets = string.Join(", ", cluster.Clients.Select(client => client.Address.Authority));
        File.WriteAllText(folder.Child("prometheus.yml"), File.ReadAllText(Path.Combine(Folder, "prometheus.yml"))
            .Replace("127.0.0.1:5101, 127.0.0.1:5102, 127.0.0.1:5103", targets, StringComparison.Ordinal)
            .Replace("127.0.0.1:9093", alertmanager, StringComparison.Ordinal)
            .Replace("15s", "1s", StringComparison.Ordinal));
        File.WriteAllText(folder.Child("alerts.yml"), PendingTime().Replace(Rules, "for: 1s"));
        File.WriteAllText(folder.Child("alertmanager.yml"), "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n");
    }

    private static List<string> DashboardQueries()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Path.Combine(Folder, "dashboard.json")));
        var queries = dashboard.RootElement.GetProperty("panels").EnumerateArray()
            .Where(panel => panel.GetProperty("type").GetString() != "row")
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
            .Select(target => target.GetProperty("expr").GetString()!
                .Replace("$datacenter", ".+", StringComparison.Ordinal).Replace("$__rate_interval", "1m", StringComparison.Ordinal))
            .ToList();
        Assert.NotEmpty(queries);
        return queries;
    }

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
