namespace OrleansStore.Service.Engine;

/// <summary>Does the tasks of indexes that one bucket has. Every step is safe to repeat, so a former leader's keeper may still be running.</summary>
internal interface IIndexKeeper : IDisposable
{
    /// <summary>Does some of the work.</summary>
    /// <returns>The pause before the next call.</returns>
    Task<TimeSpan> StepAsync(CancellationToken cancellationToken);
}
