using System.Collections.Concurrent;

namespace OrleansStore.Grains.Hosting;

/// <summary>Deactivates the application's grains of this silo before the store stops, so that they can save their state. Safe for concurrent use.</summary>
/// <remarks>The store cannot stop later, because Orleans then closes the gateway, and deactivates the store's grains along with all others.</remarks>
internal sealed class ApplicationGrains : IActivationWorkingSetObserver
{
    private static readonly DeactivationReason ShuttingDown = new(DeactivationReasonCode.ShuttingDown, "The silo is shutting down.");

    // With this code, Orleans removes the activation from the directory, so that its calls can be placed on another silo.
    private static readonly DeactivationReason TooLate = new(DeactivationReasonCode.RuntimeRequested, "The silo is shutting down.");

    private readonly ConcurrentDictionary<IGrainContext, bool> _active = new(ReferenceEqualityComparer.Instance);
    private volatile bool _isClosed;

    public void OnAdded(IActivationWorkingSetMember member)
    {
        if (member is IGrainContext { GrainInstance: { } grain } context && !IsInfrastructure(grain.GetType()))
        {
            _active[context] = true;
            if (_isClosed)
            {
                // It has not processed a call yet, so it has nothing to save.
                context.Deactivate(TooLate);
            }
        }
    }

    public void OnDeactivated(IActivationWorkingSetMember member)
    {
        if (member is IGrainContext context)
        {
            _active.TryRemove(context, out _);
        }
    }

    /// <summary>Deactivates the grains, and every one that is activated later. Cancellation ends the wait without an exception.</summary>
    public async Task DeactivateAsync(CancellationToken cancellationToken)
    {
        _isClosed = true;
        var contexts = _active.Keys;
        foreach (var context in contexts)
        {
            context.Deactivate(ShuttingDown, cancellationToken);
        }

        await Task.WhenAll(contexts.Select(static context => context.Deactivated)).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    // The application's grains may need those of Orleans, such as its storage in memory, while they deactivate.
    private static bool IsInfrastructure(Type grain) =>
        grain.Assembly == typeof(ApplicationGrains).Assembly || grain.Namespace?.StartsWith("Orleans.", StringComparison.Ordinal) == true;
}
