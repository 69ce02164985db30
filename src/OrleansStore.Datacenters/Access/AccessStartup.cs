using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Access.Audit;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Access.Modes;

namespace OrleansStore.Datacenters.Access;

/// <summary>Checks the access control settings against the data and the file system, before a datacenter changes anything or opens a port.</summary>
internal static class AccessStartup
{
    /// <exception cref="StoreException">The data is not upgraded yet: <see cref="ErrorCode.IdentityMismatch"/>.</exception>
    /// <exception cref="ArgumentException">The store would be exposed, or the audit log cannot be opened.</exception>
    public static async Task CheckAsync(DatacenterOptions options, IFormationStorage home, DatacenterEnvironment environment)
    {
        var stored = await home.ReadAsync();
        ExposureCheck.Require(options, stored);

        // An upgrade that is due belongs to a new store, or has no rollback period left. The datacenter waits for it.
        if (options.Access.Mode != AccessMode.Off
            && stored is { IsSetUp: true, MinimumLevels.Own: < FeatureLevels.Restore and var level } record
            && record.Upgrade.DueLevel(environment.Time.GetUtcNow()) < FeatureLevels.Restore)
        {
            throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"{options.Datacenter} cannot start with --access {AccessModeNames.Of(options.Access.Mode)}: its data is at feature level {level}, so an " +
                "older release without access control could still open it. Nothing was changed. Start it without --access, run " +
                "`ostore upgrade finalize`, and then set the mode.");
        }

        if (options.Access.AuditLogFile is { } path)
        {
            AuditLogFile.RequireUsable(path, environment.Logger);
        }
    }
}
