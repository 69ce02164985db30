namespace OrleansStore.Placement;

/// <summary>A topology source whose topology never changes. Only tests use it.</summary>
/// <param name="topology">The value that <see cref="Current"/> always returns.</param>
[Obsolete("Only the store's own tests use this type. Implement ITopologySource instead.", DiagnosticId = "OSTORE900")]
public sealed class FixedTopologySource(Topology topology) : ITopologySource
{
    /// <inheritdoc/>
    public Topology Current { get; } = topology ?? throw new ArgumentNullException(nameof(topology));

    /// <summary>Does nothing, because the topology never changes.</summary>
    /// <returns>A subscription whose disposal does nothing.</returns>
    public IDisposable Subscribe(ITopologyObserver observer)
    {
        ArgumentNullException.ThrowIfNull(observer);
        return NoSubscription.Instance;
    }

    private sealed class NoSubscription : IDisposable
    {
        public static readonly NoSubscription Instance = new();

        public void Dispose()
        {
            // Nothing was subscribed to.
        }
    }
}
