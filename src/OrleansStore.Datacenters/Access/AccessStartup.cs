using OrleansStore.Datacenters.Access.Audit;
using OrleansStore.Datacenters.Identity;

namespace OrleansStore.Datacenters.Access;

/// <summary>Checks the access control settings against the data and the file system, before a datacenter changes anything or opens a port.</summary>
internal static class AccessStartup
{
    /// <exception cref="ArgumentException">The store would be exposed, or the audit log cannot be opened.</exception>
    public static async Task CheckAsync(DatacenterOptions options, IFormationStorage home, DatacenterEnvironment environment)
    {
        ExposureCheck.Require(options, await home.ReadAsync());
        if (options.Access.AuditLogFile is { } path)
        {
            AuditLogFile.RequireUsable(path, environment.Logger);
        }
    }
}
