using System.Globalization;
using OrleansStore.Placement;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Describes the state of an upgrade for operators, based on the formation record and the peers' reports.</summary>
internal static class VersionReport
{
    /// <summary>Creates the report.</summary>
    /// <param name="record">The record of this datacenter.</param>
    /// <param name="program">This program.</param>
    /// <param name="supported">The highest level that all programs of this datacenter support, or 0 if it is unknown.</param>
    /// <param name="find">Returns the report of another datacenter, or null if there is none.</param>
    /// <param name="now">The wall clock.</param>
    public static StoreVersion Create(
        FormationRecord record, ProgramRelease program, ushort supported, Func<DatacenterId, PeerRelease?> find, DateTimeOffset now)
    {
        var own = new PeerRelease(supported, record.MinimumLevels.Own, record.MinimumLevels.Store, 0, program.Name);
        return new StoreVersion(record.Topology.FindSilo(record.Datacenter)!.Name, record.MinimumLevels.Store, program.Supported, [
            .. record.Topology.LivingSilos().Select(datacenter => Describe(datacenter.Name, datacenter.Id == record.Datacenter ? own : find(datacenter.Id))),
        ])
        {
            RisesAt = IsWaiting(record, program, now) && record.Upgrade.Level != 0 ? record.Upgrade.DueAt(now) : null,
        };
    }

    /// <summary>Returns a message about an unfinished upgrade, or null if the upgrade is finished or about to be.</summary>
    public static string? DescribePending(FormationRecord record, ProgramRelease program, DateTimeOffset now)
    {
        if (!IsWaiting(record, program, now))
        {
            return null;
        }

        var upgrade = record.Upgrade.Level != 0
            ? $"It will be upgraded to level {record.Upgrade.Level} after " +
                $"{record.Upgrade.DueAt(now).ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture)}, or by `ostore upgrade finalize`"
            : "It will be upgraded when all datacenters run a release that supports a higher level";
        return $"The data is still at feature level {record.MinimumLevels.Own}, so you can roll back to the previous release. {upgrade}.";
    }

    // New data are upgraded immediately, because no older release has used them.
    private static bool IsWaiting(FormationRecord record, ProgramRelease program, DateTimeOffset now) =>
        record.MinimumLevels.Own < program.Supported && record.Upgrade.DueLevel(now) == 0;

    private static DatacenterVersion Describe(string name, PeerRelease? release) => release is null
        ? new DatacenterVersion(name, null, null, null)
        : new DatacenterVersion(name, release.Name.Length > 0 ? release.Name : null, release.Supported == 0 ? null : release.Supported, release.Floor);
}
