using System.Text;
using System.Text.RegularExpressions;
using OrleansStore.Client;
using OrleansStore.Http.Metrics;
using OrleansStore.Silo.Settings;
using OrleansStore.Silo.Tests.Matrix;
using OrleansStore.TestKit.Processes;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Integration")]
public sealed class ReferencePageTests
{
    private const string Prefix = "orleansstore_";

    [Fact]
    public void Settings_AreThoseOfTheCode()
    {
        var page = new ReferencePage("settings.md");
        page.Table("flag", "name", "meaning");
        foreach (var setting in SettingDefinitions.All)
        {
            page.Row(setting.IsSwitch ? $"`{setting.Flag}`" : $"`{setting.Flag} {setting.Placeholder}`", $"`{setting.Name}`", setting.Description);
        }

        page.AssertCurrent();
    }

    [Fact]
    public async Task Metrics_AreThoseOfAServerWithAllFeatures()
    {
        var metrics = ListProcessMetrics().Concat(await CollectInstrumentsAsync()).ToList();

        // This fails for the metrics of a feature that the server below does not turn on.
        Assert.All(InstrumentsInSources(), name => Assert.Contains(metrics, metric => metric.Name.StartsWith(name, StringComparison.Ordinal)));

        var page = new ReferencePage("metrics.md");
        foreach (var area in metrics.OrderBy(static metric => metric.Name, StringComparer.Ordinal).GroupBy(static metric => AreaOf(metric.Name)))
        {
            page.Heading(area.Key);
            page.Table("metric", "type", "meaning");
            area.ToList().ForEach(metric => page.Row($"`{metric.Name}`", metric.Kind, metric.Help));
        }

        page.AssertCurrent();
    }

    private static string AreaOf(string name) => name.StartsWith(Prefix, StringComparison.Ordinal) ? name.Split('_')[1] : "process";

    private static IEnumerable<Metric> ListProcessMetrics()
    {
        var writer = new PrometheusWriter();
        ProcessMetrics.Write(writer);
        MetricsHandler.WriteFailures(writer, 0);
        return Regex.Matches(Encoding.UTF8.GetString(writer.Finish()), @"# HELP (\S+) (.*)\n# TYPE \S+ (\w+)")
            .Select(static match => new Metric(match.Groups[1].Value, match.Groups[3].Value, match.Groups[2].Value));
    }

    private static IEnumerable<string> InstrumentsInSources() =>
        from path in Directory.EnumerateFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
        let source = File.ReadAllText(path)
        where source.Contains("using System.Diagnostics.Metrics;", StringComparison.Ordinal)
        from match in Regex.Matches(source, @"""(orleansstore\.[a-z0-9_.]+)")
        select MetricName.Sanitize(match.Groups[1].Value);

    private static async Task<List<Metric>> CollectInstrumentsAsync()
    {
        using var collector = new MetricCollector("dc1", maxSeries: 1);
        using var client = new HttpStore(new StoreClientOptions { Endpoints = [new Uri($"http://127.0.0.1:{FreePorts.Take()}")] });
        await using var store = new MatrixStore();
        using var certificates = new Certificates(store.PathOf(""), "authority");
        var (certificate, key) = certificates.FilesFor("dc1");
        Encryption.WriteKey(store.PathOf("key"));
        await store.StartAsync(
            1,
            "--http-certificate", certificate, "--http-key", key, "--consul-dns", $"127.0.0.1:{FreePorts.Take()}",
            "--peer-certificate", certificate, "--peer-key", key, "--peer-authority", certificates.Authority,
            "--encryption-key-file", store.PathOf("key"), "--backup-key-file", store.PathOf("key"), "--backup-target", $"main=file:{store.PathOf("backups")}");

        // Disks and backup schedules start in the background.
        List<Metric> metrics = [];
        await Until.TrueAsync("the metrics of disks and schedules exist", async () =>
        {
            await collector.ScrapeAsync(
                families => metrics = [.. families.Select(static family => new Metric(family.Name, family.Kind.ToString().ToLowerInvariant(), family.Help))],
                CancellationToken.None);
            return metrics.Count(static metric => metric.Name is Prefix + "blocks_disk_failed" or Prefix + "backup_failing") == 2;
        });
        return metrics;
    }

    private sealed record Metric(string Name, string Kind, string Help);
}
