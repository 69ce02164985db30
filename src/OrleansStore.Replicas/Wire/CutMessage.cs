namespace OrleansStore.Service.Wire;

/// <summary>A message from the runner of a backup to every silo of a datacenter.</summary>
/// <param name="Cut">The random id of one attempt to find a cut.</param>
/// <param name="Step">The action of the silos.</param>
/// <param name="Began">The runner's wall time when the attempt began. Files that end later stay in the trash until the cut is released.</param>
internal sealed record CutMessage(ulong Cut, CutStep Step, WallTime Began)
{
    /// <summary>The longest <see cref="Hold"/>.</summary>
    public static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(5);

    /// <summary>The longest time for which the silos postpone writes from now on, in whole milliseconds; zero to leave the hold as it is.</summary>
    public TimeSpan Hold { get; init; }

    /// <summary>If it is set, the silo responds with the log positions of its datacenter, which it reads after it has performed the step.</summary>
    public ulong? CorrelationId { get; init; }
}
