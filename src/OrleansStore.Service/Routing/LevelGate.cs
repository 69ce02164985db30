using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Routing;

/// <summary>Refuses newer features in a store whose upgrade is not finalized.</summary>
internal static class LevelGate
{
    /// <summary>How long a request waits for a level. A new store reaches it a moment after it begins to serve.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Completes when the data are at level 3.</summary>
    /// <param name="status">Reports the feature level of the store.</param>
    /// <param name="time">The clock.</param>
    /// <param name="subject">The action that needs the level, as the start of a sentence.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/>.</exception>
    public static ValueTask RequireAsync(IStoreStatusSource status, TimeProvider time, string subject, CancellationToken cancellationToken) =>
        RequireAsync(status, time, FeatureLevels.Restore, subject, cancellationToken);

    /// <summary>Completes when the data are at the given level.</summary>
    public static async ValueTask RequireAsync(IStoreStatusSource status, TimeProvider time, ushort level, string subject, CancellationToken cancellationToken)
    {
        var (started, changed) = (time.GetTimestamp(), status.Changed);
        for (var next = changed?.Next; await status.GetVersionAsync() is var version && version.Level < level; next = changed.Next)
        {
            var left = Timeout - time.GetElapsedTime(started);
            if (changed is null || version.RisesAt is not null || left <= TimeSpan.Zero)
            {
                throw MayNotKnowLevel(status)
                    ? new StoreException(ErrorCode.Unavailable, "This silo has not joined its store yet. Try again.", isTransient: true)
                    : new StoreException(
                        ErrorCode.NotUpgraded,
                        $"{subject} needs feature level {level}, but the data are at level {version.Level}. Finalize the upgrade first.");
            }

            await changed.WaitAsync(next!, left, cancellationToken);
        }
    }

    // A new folder learns the level from its peers, a moment after it has learned the id of the store.
    private static bool MayNotKnowLevel(IStoreStatusSource status) =>
        status.StoreId == StoreId.None || status.Readiness.Reasons.Any(static each => each.Code is ReadinessCodes.Opening or ReadinessCodes.Joining);
}
