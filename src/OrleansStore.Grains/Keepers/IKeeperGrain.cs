namespace OrleansStore.Grains.Keepers;

/// <summary>The keeper of the blocks of one bucket. It has the key of the bucket's grain. Only the silos of its cluster call it.</summary>
[Alias("orleansstore.keeper")]
internal interface IKeeperGrain : IGrainWithIntegerKey
{
    /// <summary>Starts the keeper if the grain's silo leads the bucket. Otherwise the grain deactivates, so that the next call places it anew.</summary>
    [Alias("start")]
    Task StartAsync();
}
