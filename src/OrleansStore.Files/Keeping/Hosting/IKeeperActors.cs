namespace OrleansStore.Files.Keeping.Hosting;

/// <summary>The engine port that runs keepers in actors. Without it, a keeper is a task of its process.</summary>
internal interface IKeeperActors
{
    /// <summary>Asks the actor of a bucket's keeper to call <see cref="KeeperHost.TryRun"/> in this process. It never fails.</summary>
    /// <remarks>If no keeper runs afterwards, the host asks again at its next tick.</remarks>
    Task StartAsync(BucketId bucket);
}
