using OrleansStore.TestKit.Processes;

namespace OrleansStore.Silo.Tests;

/// <summary>Three datacenters in one process, for all tests of a class.</summary>
/// <param name="portFlags">The flags of the ports of the engine, which also select it.</param>
public abstract class OneProcessFixture(params string[] portFlags) : IAsyncLifetime, IDisposable
{
    private readonly TestFolder _folder = new();
    private SiloRun? _run;

    internal IReadOnlyList<StoreClient> Clients { get; private set; } = [];

    public async Task InitializeAsync()
    {
        _run = new SiloRun(_folder.Path, "--http-port 0" + string.Concat(portFlags.Select(static flag => $" {flag} {FreePorts.Take(Cluster.Size)}")));
        Clients = [.. (await _run.ReadyAsync(Cluster.Size)).Select(address => new StoreClient(address))];
    }

    public async Task DisposeAsync()
    {
        // Windows has no signal to send.
        var code = OperatingSystem.IsWindows() ? 0 : await _run!.TerminateAsync();
        await _run!.DisposeAsync();
        foreach (var client in Clients)
        {
            client.Dispose();
        }

        Assert.Equal(0, code);
    }

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
