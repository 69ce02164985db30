namespace OrleansStore.TestKit.Processes;

/// <summary>Three datacenters on the Orleans engine.</summary>
internal sealed class OrleansProcesses : ProcessGroup
{
    private readonly int _siloPort = FreePorts.Take(Size);
    private readonly int _gatewayPort = FreePorts.Take(Size);

    private OrleansProcesses(Func<string, string>? flags)
        : base(flags)
    {
    }

    /// <summary>Starts three processes with an empty store and waits until they are ready.</summary>
    /// <param name="flags">Returns flags for the datacenter of a name, in addition to those that every one has.</param>
    /// <param name="program">The server to run; null for the one built beside these tests.</param>
    public static async Task<OrleansProcesses> StartAsync(Func<string, string>? flags = null, string? program = null)
    {
        var cluster = new OrleansProcesses(flags) { Program = program ?? SiloBinary.Path };
        try
        {
            cluster.StartAll();
            await cluster.ReadyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public string GatewayOf(int datacenter) => $"127.0.0.1:{_gatewayPort + datacenter}";

    protected override string EngineFlags(int datacenter)
    {
        var remotes = string.Join(',', Others(datacenter).Select(i => $"{Name(i)}=127.0.0.1:{_gatewayPort + i}"));
        return $"--engine orleans --silo-port {_siloPort + datacenter} --gateway-port {_gatewayPort + datacenter} --remotes {remotes}";
    }
}
