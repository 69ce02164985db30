namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>A cluster that was started for a run, and ends with it.</summary>
public interface IStartedCluster : IFaultTarget, IAsyncDisposable
{
    /// <summary>Kills the processes when the tool has to exit immediately. Leaves the folder in place. Safe to call at any time.</summary>
    void Abandon();
}
