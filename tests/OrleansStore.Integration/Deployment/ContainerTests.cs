using System.Net;
using System.Text.Json.Nodes;

namespace OrleansStore.Integration.Deployment;

/// <summary>The files in <c>infra/container</c>. No container engine is needed.</summary>
public sealed class ContainerTests
{
    private static readonly string Folder = Repository.PathOf("infra/container");
    private static readonly JsonObject Services = Read("compose.yaml").At("services").AsObject();

    [LinuxFact]
    public void Image_LinksTheProgramsThatItPublishes()
    {
        var published = Containerfile.Arguments("RUN dotnet publish").Select(line => line.Split(' ')).ToDictionary(words => words[^1], words => words[0]);
        var links = Containerfile.Arguments("RUN ln -s").Select(line => line.Split(' ')).ToDictionary(words => Path.GetFileName(words[1]), words => words[0]);

        Assert.Equal(["ostore-server", "ostore"], links.Keys);
        Assert.All(links.Values, target => Assert.True(File.Exists(SiloBinary.Of(published[Path.GetDirectoryName(target)!], Path.GetFileName(target))[..^4])));
        Assert.Equal("[\"ostore-server\"]", Containerfile.Arguments("ENTRYPOINT").Single());
    }

    [Theory]
    [InlineData("ENV")]
    [InlineData("VOLUME")]
    [InlineData("USER")]
    [InlineData("EXPOSE")]
    [InlineData("ENTRYPOINT")]
    public void ImageFromTheArchive_RunsLikeTheImageFromTheSources(string instruction) =>
        Assert.Equal(Containerfile.Arguments(instruction).Single(), Containerfile.Arguments(instruction, "Containerfile.archive").Last());

    // Podman creates the folder of a WORKDIR only when a later step adds files.
    [Fact]
    public void ImageFromTheArchive_AddsFilesAfterItsWorkingFolder() => Assert.Matches(
        @"\nWORKDIR /folders/orleansstore\nADD ", File.ReadAllText(Path.Combine(Folder, "Containerfile.archive")).ReplaceLineEndings("\n"));

    [Fact]
    public void Compose_PublishesOnlyOnLoopback_AndMountsFilesThatExist()
    {
        var version = typeof(ContainerTests).Assembly.GetName().Version!.ToString(3);
        var mounts = Services.SelectMany(service => service.Value!.Items("volumes")).Select(volume => volume.ToString().Split(':')).ToList();

        Assert.All(Services.SelectMany(service => service.Value!.Items("ports")), port => Assert.Matches(@"^127\.0\.0\.1:\d+:\d+$", port.ToString()));
        Assert.All(mounts.Where(mount => mount[0].StartsWith('.')), mount => Assert.True(File.Exists(Path.Combine(Folder, mount[0])), mount[0]));
        Assert.Contains(mounts, mount => mount[1] == $"{Read("grafana/dashboards.yml").Text("providers.0.options.path")}/orleansstore.json");
        Assert.All(Datacenters(), server =>
        {
            var service = Services[server.Name]!;
            Assert.Equal($"orleansstore:{version}", service.Text("image"));
            Assert.Equal($"{new Uri(server.Variables["ORLEANSSTORE__PUBLICHTTP"]).Authority}:5101", service.Text("ports.0"));
            Assert.Equal($"{server.Name}:{Path.GetDirectoryName(server.Variables["ORLEANSSTORE__DATA"])!.Replace('\\', '/')}", service.Text("volumes.0"));
        });
    }

    [Fact]
    public async Task Compose_HasValidSettings()
    {
        await using var containers = new LoopbackDeployment(Datacenters());
        await Task.WhenAll(Enumerable.Range(0, 3).Select(containers.CheckSettingsAsync));
    }

    [ProgramFact("promtool")]
    public async Task PrometheusConfiguration_IsValid_WithTheMountedRules()
    {
        using var folder = new TestFolder();
        foreach (var mount in Services["prometheus"]!.Items("volumes").Select(volume => volume.ToString().Split(':')).Where(mount => mount[0].StartsWith('.')))
        {
            File.Copy(Path.Combine(Folder, mount[0]), folder.Child(Path.GetFileName(mount[1])));
        }

        await ProgramRun.SucceedAsync(folder.Path, "promtool", "check", "config", "prometheus.yml");
    }

    [ProgramFact("bash"), Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task Datacenters_FormAStore_AndPassTheirHealthCheckOnlyThen()
    {
        await using var containers = new LoopbackDeployment(Datacenters());
        var healthCheck = Services["dc1"]!.Items("healthcheck.test").Skip(1).Select(word => word.ToString()).ToList();
        using var first = new StoreClient(new Uri($"http://127.0.0.1:{containers.HttpPort(0)}"));

        containers.Start(0);
        await Until.TrueAsync("dc1 is live", async () => await first.TrySendAsync("GET", "/health/live") is not null);
        Assert.Equal(1, (await containers.RunAsync(0, healthCheck)).ExitCode);
        containers.Start(1);
        containers.Start(2);

        var targets = Read("prometheus.yml").Items("scrape_configs.0.static_configs.0.targets").ToList();
        for (var i = 0; i < 3; i++)
        {
            await Until.TrueAsync("the container is healthy", async () => (await containers.RunAsync(i, healthCheck)).ExitCode == 0);
            var target = containers.Translate(i, targets[i].ToString());
            Assert.Equal($"127.0.0.1:{containers.HttpPort(i)}", target);
            using var scraper = new StoreClient(new Uri($"http://{target}"));
            Assert.Contains($"datacenter=\"dc{i + 1}\"", (await scraper.SendAsync("GET", "/metrics")).Body, StringComparison.Ordinal);
        }

        Assert.Equal(HttpStatusCode.Created, (await first.SendAsync("PUT", "/v1/kv/greeting", "hello")).Status);
    }

    private static List<DeployedServer> Datacenters() =>
    [
        .. Services.Where(service => service.Key.StartsWith("dc", StringComparison.Ordinal)).Select(service => new DeployedServer(
            new(Containerfile.Variables.Concat(service.Value!.At("environment").AsObject().Select(pair => KeyValuePair.Create(pair.Key, $"{pair.Value}")))),
            service.Value!.Text("networks.default.ipv4_address"),
            service.Key)),
    ];

    private static JsonNode Read(string file) => Yaml.Parse(File.ReadAllText(Path.Combine(Folder, file))).Single();
}
