using System.Diagnostics;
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

    /// <summary>Whether the last datacenter gets a small disk that can be frozen.</summary>
    internal bool WantsHungDisk { get; init; }

    /// <summary>Whether the run may fill the memory, so that a small disk must have space for those records.</summary>
    internal bool FillsMemory { get; init; }

    /// <summary>The number of silos of each datacenter. More than one need Orleans.</summary>
    internal int Silos { get; init; } = 1;

    /// <summary>Whether the servers have so small a write buffer that the records of the workload are in tables.</summary>
    internal bool UsesTables { get; init; }

    /// <summary>Whether the run replaces the datacenters by others, instead of injecting other faults.</summary>
    internal bool Relocates { get; init; }

    /// <summary>Whether silos join the store, so that the others learn their addresses from it.</summary>
    internal bool AddsSilos => Silos > 1 || Relocates;

    /// <summary>Whether the links can be slowed and broken on this system.</summary>
    internal bool HasProxies => !AddsSilos || CallerLookup.IsSupported;

    /// <summary>The settings as they appear in a report.</summary>
    internal string Description =>
        $"{OwnCluster.Size} {(Silos > 1 ? $"datacenters of {Silos} " : "")}local processes, {(Relocates ? "replaced by others during the run, " : "")}"
        + $"{(IsOrleans ? "Orleans" : "embedded")} engine, {Buckets} buckets{(UsesTables ? " with tables" : "")}{Security.Description}";

    internal bool IsOrleans => Engine is { } engine ? engine == ServerEngine.Orleans : !IsOlderRelease(Program) && !IsOlderRelease($"{Program}.dll");

    private static bool IsOlderRelease(string assembly) =>
        File.Exists(assembly) && FileVersionInfo.GetVersionInfo(Path.GetFullPath(assembly)) is { FileMajorPart: 0, FileMinorPart: > 0 and < 4 };
}
