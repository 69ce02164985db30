namespace OrleansStore.Datacenters.Growth;

/// <summary>The reason why a doubling does not advance.</summary>
/// <param name="Text">The sentence for the operator.</param>
/// <param name="FullSilo">The silo that has no space for its halves, if that is the reason.</param>
internal readonly record struct SplitObstacle(string Text, SiloId? FullSilo = null);
