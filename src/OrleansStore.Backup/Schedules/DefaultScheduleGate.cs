using OrleansStore.Backup.Hosting;

namespace OrleansStore.Backup.Schedules;

/// <summary>Holds back the default schedule while it could get in the way of an operator. Only its scheduler calls it.</summary>
/// <remarks>A new store may be waiting for a restore. A backup of it would be the newest in the target, and the one that a restore to a time chooses.</remarks>
internal sealed class DefaultScheduleGate(BackupService service)
{
    // An operator has this long after a start to set another schedule. It also limits how often an empty store wakes its buckets.
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(5);

    private long _since = service.Time.GetTimestamp();

    public async Task<bool> MayStartAsync(TargetContents contents, CancellationToken cancellationToken)
    {
        if (service.Time.GetElapsedTime(_since) < Delay || (contents.Newest is null && !service.Environment.ReadTopology().Restores.IsEmpty))
        {
            return false;
        }

        if (contents.Newest is not null || await service.Environment.HasDataAsync(cancellationToken))
        {
            return true;
        }

        _since = service.Time.GetTimestamp();
        return false;
    }
}
