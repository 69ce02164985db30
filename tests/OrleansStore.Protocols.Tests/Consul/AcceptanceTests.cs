using System.Diagnostics;
using OrleansStore.TestKit.Processes;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Slow")]
public sealed class AcceptanceTests
{
    [ProgramFact("python3")]
    public Task EveryCaseOfTheAcceptanceScript_HoldsOnOrleans() => CheckAsync($"--silo-port {FreePorts.Take(3)} --gateway-port {FreePorts.Take(3)}");

    [ProgramFact("python3")]
    [Trait("Category", "Long")]
    public Task EveryCaseOfTheAcceptanceScript_HoldsOnTheEmbeddedEngine() => CheckAsync($"--engine embedded --peer-port {FreePorts.Take(3)}");

    private static async Task CheckAsync(string engine)
    {
        using var folder = new TestFolder();
        var (http, dns) = (FreePorts.Take(3), FreePorts.Take(3));
        await using var server = new SiloRun(
            folder.Path, $"{engine} --buckets 4 --http-port 0 --consul 127.0.0.1:{http} --consul-dns 127.0.0.1:{dns} --check-networks 127.0.0.1/32");
        await server.ReadyAsync(3);

        var path = Repository.PathOf("tests/checks/consul-check.py");
        string[] arguments = [path, $"http://127.0.0.1:{http + 1}", "--dns", $"127.0.0.1:{dns + 1}", "--port", $"{FreePorts.Take(4)}"];
        using var script = Process.Start(new ProcessStartInfo("python3", arguments) { RedirectStandardOutput = true })!;
        var output = await script.StandardOutput.ReadToEndAsync();
        await script.WaitForExitAsync();

        Assert.True(script.ExitCode == 0, $"{output}\n{server.Errors}");
        Assert.Equal(0, await server.TerminateAsync());
    }
}
