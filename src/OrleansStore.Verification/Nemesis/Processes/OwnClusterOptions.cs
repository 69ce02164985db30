using System.Diagnostics;
using System.Net;
using OrleansStore.Verification.Nemesis.Links;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>The settings of an <see cref="OwnCluster"/>. Immutable.</summary>
public sealed record OwnClusterOptions
{
    /// <summary>The store's program: a <c>.dll</c>, which is run by <c>dotnet</c>, or an executable.</summary>
    public required string Program { get; init; }

    /// <summary>The data folder. It is created at the start and deleted at the end.</summary>
    public required string Folder { get; init; }

    /// <summary>The engine of the servers. Null selects Orleans, unless the program is too old to connect through proxies on that engine.</summary>
    public ServerEngine? Engine { get; init; }

    /// <summary>How many buckets: a power of two. Default 64.</summary>
    public int Buckets { get; init; } = 64;

    /// <summary>The certificates, keys and tokens. Default: none.</summary>
    internal ClusterSecurity Security { get; init; } = ClusterSecurity.None;

    /// <summary>Whether to shorten the time for which servers keep abandoned copies of blocks, if the program has flags for that.</summary>
    internal bool WantsQuickCollection { get; init; }

    /// <summary>Whether the run may split buckets, so that the server's release has to be checked.</summary>
    internal bool WantsSplits { get; init; }

    /// <summary>The latency and bandwidth of the links between the datacenters.</summary>
    public LinkConditions Links { get; init; } = new();

    /// <summary>
    /// Whether the last datacenter gets a small in-memory disk that can be filled. If mounting is not permitted, it uses the normal folder and
    /// <see cref="IFaultTarget.Omitted"/> reports the reason.
    /// </summary>
    public bool WantsSmallDisk { get; init; }

    /// <summary>The settings as they appear in a report.</summary>
    internal string Description => $"{(IsOrleans ? "Orleans" : "embedded")} engine, {Buckets} buckets{Security.Description}";

    private bool IsOrleans => Engine is { } engine ? engine == ServerEngine.Orleans : !IsOlderRelease(Program) && !IsOlderRelease($"{Program}.dll");

    /// <summary>Returns the flags that select the engine and connect one server to the others.</summary>
    /// <param name="name">The server's datacenter.</param>
    /// <param name="siloPort">Its silo port, which only Orleans uses.</param>
    /// <param name="peers">All datacenters: this one with the address at which it listens, and the others with those at which it reaches them.</param>
    internal string[] LinkArguments(string name, int siloPort, IReadOnlyList<(string Name, IPEndPoint Address)> peers)
    {
        var own = peers.Single(peer => peer.Name == name).Address;
        return IsOrleans
            ? ["--gateway-port", $"{own.Port}", "--silo-port", $"{siloPort}", "--remotes", Join(peers.Where(peer => peer.Name != name))]
            : ["--peer", $"{own}", "--peers", Join(peers)];

        static string Join(IEnumerable<(string Name, IPEndPoint Address)> peers) => string.Join(',', peers.Select(peer => $"{peer.Name}={peer.Address}"));
    }

    private static bool IsOlderRelease(string assembly) =>
        File.Exists(assembly) && FileVersionInfo.GetVersionInfo(Path.GetFullPath(assembly)) is { FileMajorPart: 0, FileMinorPart: > 0 and < 4 };
}
