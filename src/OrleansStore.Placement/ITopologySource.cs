namespace OrleansStore.Placement;

/// <summary>
/// Provides the current topology of a process. The topology is agreed when the store is created, and is only ever replaced by one with a higher epoch.
/// </summary>
/// <remarks>
/// After the first start, datacenters and policy come from this source and never from configuration. Implementations start no thread: they run, and invoke
/// their callbacks, in the turn of their driver.
/// </remarks>
public interface ITopologySource
{
    /// <summary>The newest topology this process knows. Its epoch never falls from one reading to the next.</summary>
    Topology Current { get; }

    /// <summary>Subscribes <paramref name="observer"/> to later topologies. It is not notified of <see cref="Current"/>.</summary>
    /// <returns>The subscription. No notification arrives after its disposal has returned. Disposing of it twice has no effect.</returns>
    IDisposable Subscribe(ITopologyObserver observer);
}
