namespace OrleansStore.Grains.Tests.Harness;

/// <summary>Tests that start several processes and need the processor for them. No other test of this project runs beside them.</summary>
[CollectionDefinition(nameof(AloneCollection), DisableParallelization = true)]
public sealed class AloneCollection;
