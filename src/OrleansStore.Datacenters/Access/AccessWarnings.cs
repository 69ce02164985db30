using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Availability;

namespace OrleansStore.Datacenters.Access;

/// <summary>The warnings about access control. None of them makes a datacenter unready.</summary>
internal static class AccessWarnings
{
    /// <summary>Warns if the store is open to the network, or the settings leave a way around access control.</summary>
    public static IEnumerable<ReadinessReason> OfExposure(AccessMode mode, AccessControlOptions options, PeerSecurityOptions peers) =>
        mode == AccessMode.On ? options.FindGaps(peers).Select(static gap => Warn(ReadinessCodes.AccessInsecure, $"Access control is on, but {gap}"))
        : options.Http == HttpExposure.Loopback ? []
        : [
            Warn(
                ReadinessCodes.AccessOff,
                $"Access control {(mode == AccessMode.Off ? "is off" : "only audits")}, and HTTP is served beyond loopback. " +
                "Anyone who can reach it can read and change all data. Turn it on with `ostore access mode on`."),
        ];

    /// <summary>Warns if the process obeys a stricter mode than the store has.</summary>
    public static ReadinessReason? OfSetting(AccessMode setting, AccessMode stored, bool isRaising) => setting <= stored ? null : Warn(
        ReadinessCodes.AccessModeDiffers,
        $"The mode of the store is {AccessModeNames.Of(stored)}, but this process obeys {AccessModeNames.Of(setting)}, because of its setting --access. " +
        (isRaising ? "It has not been able to raise the mode of the store yet." : "Its next start raises the mode again, unless you remove the setting."));

    /// <summary>Warns that the table is outdated. It does not affect readiness, because a lost majority concerns all datacenters alike.</summary>
    public static ReadinessReason? OfAge(TableFreshness freshness, TimeSpan? age) => freshness == TableFreshness.Fresh ? null : Warn(
        ReadinessCodes.AccessStale,
        $"The users and roles have not been confirmed {(age is { } known ? $"for {known.TotalSeconds:0} s" : "since the start")}, because their bucket does " +
        "not respond. This datacenter serves only the root token" +
        (freshness == TableFreshness.InGrace ? " and requests that need no other datacenter." : "."));

    public static ReadinessReason? OfRecords(AccessTable table) => table.UnreadableRecords == 0 ? null : Warn(
        ReadinessCodes.AccessRecordsUnreadable,
        $"{table.UnreadableRecords} users, roles or credentials cannot be read, so they grant nothing. A newer release may have written them.");

    /// <summary>Returns a warning if no credential in the table has the right <c>admin</c>.</summary>
    public static string? OfAdministrators(AccessTable table, WallTime now) =>
        table.HasAdministrator(now) ? null : "No user has both the right admin and a valid credential, so only a root token can administer the store.";

    public static ReadinessReason? Of(string code, string? text) => text is null ? null : Warn(code, text);

    private static ReadinessReason Warn(string code, string text) => new(code, text, IsBlocking: false);
}
