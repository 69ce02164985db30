using OrleansStore.Placement;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Checks a folder or database before it is used: its parts must agree with each other, and its store with the settings.</summary>
internal static class DataDirectoryChecks
{
    public static void RequireConsistent(
        IFormationStorage home, FormationRecord? record, StoreIdentity? identity, Topology configured, DatacenterId datacenter, ProgramRelease release)
    {
        RequireKnown(home, record, release);
        RequirePartsFit(home, record, identity);
        if (record is null)
        {
            return;
        }

        var (stored, wanted) = (record.Topology.FindSilo(record.Datacenter)!, configured.FindSilo(datacenter)!);

        // Datacenter numbers are derived from the configured list, which may still be corrected until a store exists.
        if ((record.Datacenter != datacenter && record.Phase != FormationPhase.Empty) || stored.Name != wanted.Name)
        {
            throw Mismatch(
                $"{home.RecordPath} belongs to datacenter {stored.Name} ({record.Datacenter}), but the settings specify {wanted.Name} ({datacenter}).");
        }

        if (record.Phase != FormationPhase.Empty && TopologyComparison.Differences(record.Topology, configured) is { Count: > 0 } differences)
        {
            throw Mismatch($"These settings were fixed when the store was created and cannot be changed: {string.Join("; ", differences)}.");
        }
    }

    /// <summary>Refuses data that this program could misread, before anything is changed.</summary>
    private static void RequireKnown(IFormationStorage home, FormationRecord? record, ProgramRelease release)
    {
        if (record is { MinimumLevels: var levels } && levels.Own > release.Supported)
        {
            throw new StoreException(
                ErrorCode.UnsupportedFormat,
                $"According to {home.RecordPath}, the data needs feature level {levels.Own}, but this release, {release.Name}, supports only " +
                $"{release.Supported}. Start release {levels.NeededRelease} or a later one.");
        }
    }

    private static void RequirePartsFit(IFormationStorage home, FormationRecord? record, StoreIdentity? identity)
    {
        var path = home.RecordPath;
        if (identity is null)
        {
            if (record?.IsSetUp == true)
            {
                // Without its identity and log, it has lost votes and entries that it acknowledged under this incarnation.
                throw new CorruptionException(
                    path, 0, $"the data of store {record.StoreId} next to it",
                    $"none; if the data is lost, {home.HowToStartAnew}, and the datacenter will rejoin the store");
            }

            return;
        }

        if (record is null || record.Phase is not (FormationPhase.Member or FormationPhase.Joining))
        {
            throw new CorruptionException(
                path, 0, $"the formation record of store {identity.StoreId}", record is null ? "none" : $"a record of phase {record.Phase}");
        }

        var own = record.ToIdentity();
        if (identity.StoreId != own.StoreId || identity.Incarnation != own.Incarnation || identity.Datacenter != own.Name)
        {
            throw new CorruptionException(
                path, 0, $"store {identity.StoreId}, incarnation {identity.Incarnation}, datacenter {identity.Datacenter}",
                $"{own.StoreId}, {own.Incarnation}, {own.Name}");
        }
    }

    private static StoreException Mismatch(string message) => new(ErrorCode.IdentityMismatch, message);
}
