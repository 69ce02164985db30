using System.Diagnostics;

namespace OrleansStore.Grains.Tests;

/// <summary>Runs the samples that use Orleans, each as a process of its own.</summary>
[Trait("Category", "Slow")]
public sealed class SampleTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task OrleansApp_UsesTheStoreInItsOwnSilo()
    {
        var port = FreePorts.Take(2);

        Assert.Equal(["items: 2", "cart: tea,cup"], await RunAsync("OrleansApp", _folder.Path, $"{port}", $"{port + 1}"));
    }

    [Fact]
    public async Task ClusterClient_CallsTheGrainsOfAnotherProcess()
    {
        var port = FreePorts.Take(6);
        await using var server = new SiloRun(_folder.Path, $"--http-port 0 --buckets 4 --gateway-port {port} --silo-port {port + 3}");
        using var http = new StoreClient((await server.ReadyAsync(3))[2]);

        Assert.Equal(["read: placed", "watched: 1 change", "read: shipped"], await RunAsync("ClusterClient", $"{port}"));

        Assert.Equal("shipped", (await http.SendAsync("GET", "/v1/kv/orders/17")).Body);
    }

    private static async Task<string[]> RunAsync(string sample, params string[] arguments)
    {
        var binary = SiloBinary.Of($"client/samples/OrleansStore.Samples.{sample}", $"OrleansStore.Samples.{sample}");
        using var process = Process.Start(
            new ProcessStartInfo("dotnet", [binary, .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        try
        {
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
            Assert.True(process.ExitCode == 0, $"The sample exited with {process.ExitCode}:\n{await output}\n{await errors}");
            return (await output).Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill();
            }
        }
    }
}
