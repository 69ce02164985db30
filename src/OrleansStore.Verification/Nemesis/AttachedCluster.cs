using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis;

/// <summary>An externally managed cluster. The run puts it under load and observes it, but injects no faults.</summary>
/// <param name="endpoints">The HTTP address of each of its datacenters; at least one.</param>
public sealed class AttachedCluster(IReadOnlyList<Uri> endpoints) : IFaultTarget
{
    /// <inheritdoc/>
    public string Description =>
        $"a running cluster of {endpoints.Count} datacenters: {string.Join(", ", endpoints.Select(endpoint => endpoint.GetLeftPart(UriPartial.Authority)))}";

    /// <inheritdoc/>
    public IReadOnlyList<Uri> Endpoints => endpoints;

    /// <inheritdoc/>
    public IReadOnlyDictionary<FaultKind, string> Omitted { get; } = Enum.GetValues<FaultKind>()
        .ToDictionary(kind => kind, _ => "this tool did not start the cluster, so it does not touch its processes and links");

    /// <inheritdoc/>
    public IReadOnlyList<string> FindComplaints() => [];

    /// <inheritdoc/>
    /// <exception cref="NotSupportedException">Always.</exception>
    public Task InjectAsync(FaultEvent fault, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Faults cannot be injected into a cluster that this tool did not start.");

    /// <inheritdoc/>
    public Task HealAsync(FaultEvent fault) => Task.CompletedTask;
}
