using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace OrleansStore.Integration.Deployment;

/// <summary>The files in <c>infra/kubernetes</c>. <c>kubectl</c> only renders them, and the tests take the place of the kubelet.</summary>
public sealed class KubernetesTests
{
    private const string Pod = "spec.template.spec";
    private const string Container = $"{Pod}.containers.0";

    [ProgramFact("kubectl")]
    public async Task EachDatacenter_HasValidSettings_ItsOwnSecret_AndTheSharedBudget()
    {
        var objects = await RenderAsync();
        var sets = OfKind(objects, "StatefulSet");
        await using var pods = new LoopbackDeployment([.. sets.Select(ToServer)]);

        Assert.Equal(["dc1", "dc2", "dc3"], sets.Select(set => set.At("spec.selector.matchLabels")["app.kubernetes.io/instance"]!.ToString()));
        foreach (var (i, set) in sets.Index())
        {
            await pods.CheckSettingsAsync(i);
            var seeds = ToServer(set, i).Variables["ORLEANSSTORE__SEED"].Split(',');
            Assert.Equal(Enumerable.Range(0, 3).Select(ordinal => ToPod(set, i, ordinal).Variables["ORLEANSSTORE__PUBLICGATEWAY"]), seeds);
            var labels = set.At("spec.template.metadata.labels");
            var peers = OfKind(objects, "Service").Single(service => service.Text("metadata.name") == set.Text("spec.serviceName"));
            Assert.Equal(("None", "true"), (peers.Text("spec.clusterIP"), peers.Text("spec.publishNotReadyAddresses")));
            Assert.All(peers.At("spec.selector").AsObject(), label => Assert.Equal($"{label.Value}", $"{labels[label.Key]}"));
            var budget = OfKind(objects, "PodDisruptionBudget").Single().At("spec.selector.matchExpressions.0");
            var guard = OfKind(objects, "Deployment").Single().At("spec.template.metadata.labels");
            Assert.Equal([$"{labels[budget.Text("key")]}", $"{guard[budget.Text("key")]}"], budget.Items("values").Select(value => $"{value}"));
            Assert.Equal($"orleansstore-dc{i + 1}-tls", set.Items($"{Pod}.volumes").Single(volume => volume.Text("name") == "tls").Text("secret.secretName"));
            Assert.Equal($"orleansstore:{GetType().Assembly.GetName().Version!.ToString(3)}", set.Text($"{Container}.image"));
        }
    }

    [ProgramFact("kubectl")]
    public async Task CertManager_SuppliesEveryFileThatTheSettingsName()
    {
        var objects = await RenderAsync("cert-manager");
        var issued = OfKind(objects, "Certificate").ConvertAll(each => each.Text("spec.secretName"));

        foreach (var (i, set) in OfKind(objects, "StatefulSet").Index())
        {
            var volume = set.Items($"{Pod}.volumes").Single(each => each.Text("name") == "tls");
            var files = volume.Items("projected.sources").Where(source => issued.Contains(source.Text("secret.name")))
                .SelectMany(source => source.Items("secret.items")).Select(item => item.Text("path"));
            var named = ToServer(set, i).Variables.Values.Where(value => value.Contains("/tls/", StringComparison.Ordinal));
            Assert.Null(volume["secret"]);
            Assert.Equal(named.Select(Path.GetFileName).Order(), files.Order());
        }
    }

    [Fact]
    public async Task Budget_AlwaysAllowsTheEvictionOfUnreadyPods()
    {
        var budget = Yaml.Parse(await File.ReadAllTextAsync(Repository.PathOf("infra/kubernetes/disruption-budget.yaml"))).Single();

        Assert.Equal(("1", "AlwaysAllow"), (budget.Text("spec.maxUnavailable"), budget.Text("spec.unhealthyPodEvictionPolicy")));
    }

    [LinuxTheory]
    [InlineData("files-degraded", 1)]
    [InlineData("datacenter-unreachable", 1)]
    [InlineData("upgrade-pending", 0)]
    public async Task Guard_IsUnready_WhileCopiesOrSilosAreMissing(string warning, int exitCode)
    {
        var guard = Yaml.Parse(await File.ReadAllTextAsync(Repository.PathOf("infra/kubernetes/guard.yaml"))).Single();
        var command = guard.Items($"{Container}.readinessProbe.exec.command").Select(word => $"{word}").ToList();
        var fakeStatus = $$"""ostore() { echo '{"reasons":[{"code":"{{warning}}"}]}'; }""";

        using var probe = Process.Start(command[0], [command[1], $"{fakeStatus}\n{command[2]}"]);
        await probe.WaitForExitAsync();

        Assert.Equal(exitCode, probe.ExitCode);
    }

    [ProgramFact("kubectl", "curl", "timeout"), Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task Pods_PassTheirProbes_AndTheStopHookWaitsForTheOthers()
    {
        var sets = OfKind(await RenderAsync(), "StatefulSet");
        await using var pods = new LoopbackDeployment([.. sets.Select(ToServer)]);
        await pods.InstallCertificatesAsync();

        pods.Start(0);
        await Until.TrueAsync("dc1 has started", () => ProbeAsync(0, "startupProbe"));
        Assert.Equal((true, false), (await ProbeAsync(0, "livenessProbe"), await ProbeAsync(0, "readinessProbe")));
        pods.Start(1);
        var third = pods.Start(2);
        for (var i = 0; i < sets.Count; i++)
        {
            await Until.TrueAsync("the pod is ready", () => ProbeAsync(i, "readinessProbe"));
        }

        await MountMonitorTokenAsync(pods, sets[0]);
        var hook = sets[0].Items($"{Container}.lifecycle.preStop.exec.command").Select(word => word.ToString()).ToList();
        Assert.Equal(0, (await pods.RunAsync(0, hook)).ExitCode);

        var guard = OfKind(await RenderAsync(), "Deployment").Single().Items($"{Container}.readinessProbe.exec.command").Select(word => $"{word}").ToList();
        var put = await pods.RunAsync(0, "sh", "-ec", "seq 100000 >large; ostore file put large large --token-file admin.token --timeout 60s");
        Assert.True(put.ExitCode == 0, put.Output);
        await Until.TrueAsync("the guard is ready", async () => (await pods.RunAsync(0, guard)).ExitCode == 0);

        await third.KillAsync();
        await Until.TrueAsync("the guard holds the budget", async () => (await pods.RunAsync(0, guard)).ExitCode == 1);
        var refused = await pods.RunAsync(0, hook.Select(word => word == "60" ? "30" : word));
        Assert.True(refused.ExitCode == 124 && refused.Output.Contains("dc1 must not be stopped", StringComparison.Ordinal), refused.Output);
        pods.Start(2);
        Assert.Equal(0, (await pods.RunAsync(0, hook)).ExitCode);

        // The kubelet sends no credential, and does not verify the certificate.
        async Task<bool> ProbeAsync(int pod, string name)
        {
            var probe = sets[pod].At($"{Container}.{name}.httpGet");
            var port = sets[pod].Items($"{Container}.ports").Single(each => each.Text("name") == probe.Text("port")).Text("containerPort");
            Assert.Equal("5101", port);
            return (await pods.RunAsync(pod, "curl", "-skf", "--noproxy", "*", $"{probe.Text("scheme")}://127.0.0.1:{port}{probe.Text("path")}")).ExitCode == 0;
        }
    }

    [ProgramFact("kubectl", "curl"), Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task SecondReplica_JoinsItsDatacenter_AlsoIfItStartsFirst()
    {
        var sets = OfKind(await RenderAsync(), "StatefulSet");
        await using var pods = new LoopbackDeployment([.. sets.Select(ToServer), ToPod(sets[0], 0, ordinal: 1)]);
        await pods.InstallCertificatesAsync();

        Array.ForEach([3, 0, 1, 2], pod => pods.Start(pod));
        await Until.TrueAsync("the second pod is ready", async () =>
            (await pods.RunAsync(3, "curl", "-skf", "--noproxy", "*", "https://127.0.0.1:5101/health/ready")).ExitCode == 0);
        await MountMonitorTokenAsync(pods, sets[0]);

        var silos = await pods.RunAsync(3, "ostore", "silo", "list", "--token-file", "admin.token", "--timeout", "60s");
        Assert.Matches("dc1-2 .*active", silos.Output);
    }

    /// <summary>Runs the commands that the deployment guide runs in the pod, and puts the last token where the secret would be.</summary>
    private static async Task MountMonitorTokenAsync(LoopbackDeployment pods, JsonNode set)
    {
        var guide = await File.ReadAllTextAsync(Repository.PathOf("infra/docs/operate/deployment.md"));
        var commands = Regex.Match(guide, @"(?s)# Users\n(.*?)kubectl -n orleansstore create secret").Groups[1].Value
            .Replace("kubectl -n orleansstore exec orleansstore-dc1-0 -- ", "", StringComparison.Ordinal);
        var (exitCode, output) = await pods.RunAsync(0, "bash", "-ec", commands);
        Assert.True(exitCode == 0, output);
        var mount = set.Items($"{Container}.volumeMounts").Single(each => each.Text("name") == "monitor").Text("mountPath");
        File.Copy(Path.Combine(pods.Folder, "monitor.token"), Path.Combine(Directory.CreateDirectory(pods.Translate(0, mount)).FullName, "token"));
    }

    private static DeployedServer ToServer(JsonNode set, int index) => ToPod(set, index, ordinal: 0);

    private static DeployedServer ToPod(JsonNode set, int index, int ordinal)
    {
        var (name, space, address) = ($"{set.Text("metadata.name")}-{ordinal}", set.Text("metadata.namespace"), $"10.244.{ordinal}.{index + 1}");
        var fields = new Dictionary<string, string> { ["metadata.name"] = name, ["metadata.namespace"] = space, ["status.podIP"] = address };
        var variables = Containerfile.Variables;
        foreach (var variable in set.Items($"{Container}.env"))
        {
            variables[variable.Text("name")] = variable["value"] is { } value
                ? Regex.Replace(value.ToString(), @"\$\((\w+)\)", reference => variables[reference.Groups[1].Value])
                : fields[variable.Text("valueFrom.fieldRef.fieldPath")];
        }

        var host = $"{name}.{set.Text("spec.serviceName")}";
        return new DeployedServer(variables, address, host, $"{host}.{space}.svc");
    }

    private static List<JsonNode> OfKind(List<JsonNode> objects, string kind) => objects.FindAll(each => each.Text("kind") == kind);

    private static async Task<List<JsonNode>> RenderAsync(string? component = null)
    {
        // Some distributions of kubectl first ask the current cluster for its version, so the user's configuration is replaced.
        using var folder = new TestFolder();
        await File.WriteAllTextAsync(folder.Child("config"), $$"""
            {"apiVersion": "v1", "kind": "Config", "current-context": "test", "contexts": [{"name": "test", "context": {"cluster": "test"} }],
             "clusters": [{"name": "test", "cluster": {"server": "http://127.0.0.1:{{FreePorts.Take()}}"} }]}
            """);
        var source = Path.GetRelativePath(folder.Path, Repository.PathOf("infra/kubernetes"));
        await File.WriteAllLinesAsync(
            folder.Child("kustomization.yaml"), [$"resources: [{source}]", component is null ? "" : $"components: [{source}/{component}]"]);
        var start = new ProcessStartInfo("kubectl", ["kustomize", folder.Path]) { RedirectStandardOutput = true };
        start.Environment["KUBECONFIG"] = folder.Child("config");
        using var kubectl = Process.Start(start)!;
        var text = await kubectl.StandardOutput.ReadToEndAsync();
        await kubectl.WaitForExitAsync();
        Assert.Equal(0, kubectl.ExitCode);
        return Yaml.Parse(text);
    }
}
