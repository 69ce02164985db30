using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Links;
using OrleansStore.Verification.Nemesis.Processes;

namespace OrleansStore.Cli.Verify;

/// <summary>The settings of a verification.</summary>
/// <param name="Run">The workload and the faults.</param>
/// <param name="Endpoints">The running cluster to attach to, or null if this tool starts its own.</param>
/// <param name="Silo">The server program for its own cluster, or null if it attaches to a running one.</param>
/// <param name="Buckets">How many buckets its own cluster has.</param>
/// <param name="Links">The network conditions between the datacenters of its own cluster.</param>
/// <param name="ReportFile">The path of the HTML report, or null for none.</param>
/// <param name="Command">The command line that repeats the run.</param>
internal sealed record VerifyPlan(
    NemesisOptions Run, IReadOnlyList<Uri>? Endpoints, string? Silo, int Buckets, LinkConditions Links, string? ReportFile, string Command)
{
    /// <summary>The engine of its own cluster, or null for the default.</summary>
    public ServerEngine? Engine { get; init; }

    /// <summary>Whether its own cluster runs with TLS, access control and encryption at rest.</summary>
    public bool IsSecure { get; init; }

    /// <summary>Whether its own cluster keeps the records in tables.</summary>
    public bool UsesTables { get; init; }

    /// <summary>The number of silos in each datacenter of its own cluster.</summary>
    public int Silos { get; init; } = 1;
}
