namespace OrleansStore.TestKit.Processes;

/// <summary>Three datacenters on the embedded engine.</summary>
internal sealed class Cluster : ProcessGroup
{
    private readonly string _peers;

    private Cluster(Func<string, string>? flags)
        : base(flags)
    {
        var peerPort = FreePorts.Take(Size);
        _peers = string.Join(',', Enumerable.Range(0, Size).Select(i => $"{Name(i)}=127.0.0.1:{peerPort + i}"));
    }

    /// <summary>Starts three processes with an empty store and waits until they are ready.</summary>
    /// <param name="flags">Returns flags for the datacenter of a name, in addition to those that every one has.</param>
    /// <param name="program">What they run; null for the program built beside these tests.</param>
    public static async Task<Cluster> StartAsync(Func<string, string>? flags = null, string? program = null, string? archive = null)
    {
        var cluster = new Cluster(flags) { Program = program ?? SiloBinary.Path };
        if (archive is not null)
        {
            ReleasedData.Unpack(archive, Path.GetDirectoryName(cluster.FolderOf(0))!);
        }

        cluster.StartAll();
        await cluster.ReadyAsync();
        return cluster;
    }

    protected override string EngineFlags(int datacenter) => $"--peers {_peers}";
}
