namespace OrleansStore.Placement;

/// <summary>Receives notifications of topology changes.</summary>
public interface ITopologyObserver
{
    /// <summary>A topology of a higher epoch is in force; <see cref="ITopologySource.Current"/> already returns it, or a later one.</summary>
    /// <param name="topology">The new topology. Epochs since the previous notification may have been skipped.</param>
    void OnTopologyChanged(Topology topology);
}
