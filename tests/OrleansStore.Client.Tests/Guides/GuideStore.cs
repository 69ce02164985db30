namespace OrleansStore.Client.Tests.Guides;

/// <summary>A server with default settings, which the pages that use only keys of their own share. It starts at its first use.</summary>
public sealed class GuideStore : IAsyncLifetime, IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly int _group = GuideShell.TakePortGroups();
    private SiloRun? _run;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _run?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    public void Dispose() => _folder.Dispose();

    /// <summary>Returns a shell whose examples reach this server.</summary>
    internal async Task<GuideShell> OpenShellAsync(TimeSpan timeout)
    {
        _run ??= new SiloRun(_folder.Path, $"--http-port {_group}1 --gateway-port {_group + 1}1 --silo-port {_group + 2}1");
        await _run.ReadyAsync(Cluster.Size);
        return new GuideShell(timeout, _group);
    }
}
