using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>An <see cref="OwnCluster"/> whose only fault is <see cref="FaultKind.Relocate"/>. Clients keep their three addresses.</summary>
public sealed class MovingCluster : IStartedCluster
{
    private readonly OwnCluster _cluster;

    private MovingCluster(OwnCluster cluster) => _cluster = cluster;

    /// <inheritdoc/>
    public string Description => _cluster.Description;

    /// <inheritdoc/>
    public IReadOnlyList<Uri> Endpoints => _cluster.Endpoints;

    /// <inheritdoc/>
    public bool KeepsItsData => _cluster.KeepsItsData;

    /// <inheritdoc/>
    public IReadOnlyDictionary<FaultKind, string> Omitted => _cluster.Omitted;

    /// <inheritdoc cref="OwnCluster.StartAsync"/>
    public static async Task<MovingCluster> StartAsync(OwnClusterOptions options, SplitMix64 random, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new(await OwnCluster.StartAsync(options with { Relocates = true }, random, time).ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public Task InjectAsync(FaultEvent fault, CancellationToken cancellationToken) => _cluster.InjectAsync(fault, cancellationToken);

    /// <inheritdoc/>
    public Task HealAsync(FaultEvent fault) => _cluster.HealAsync(fault);

    /// <inheritdoc/>
    public IReadOnlyList<string> FindComplaints() => _cluster.FindComplaints();

    /// <inheritdoc/>
    public void Abandon() => _cluster.Abandon();

    /// <inheritdoc cref="OwnCluster.DisposeAsync"/>
    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
