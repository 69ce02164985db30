using System.Collections.Immutable;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Decides when the minimum feature levels (floors) of a datacenter are raised. It is a pure function.</summary>
/// <remarks>
/// <code>
///   own floor    rises to a level once every datacenter is connected and runs programs that support it, and one of these holds:
///                every datacenter has seen that for 24 hours; an operator requested it; another datacenter has already raised its floor
///   store floor  rises to the lowest own floor once every datacenter has reported its own, or to the store floor that a peer reports
/// </code>
/// <para>No program ever reads data that it does not support. Buckets use a level only once some store floor has reached it. By then, every datacenter has
/// durably recorded that floor, so no older program opens its data. A new datacenter adopts the store's floor before it exchanges payloads.</para>
/// </remarks>
internal static class UpgradeDecider
{
    /// <summary>Finds the next floors.</summary>
    /// <param name="levels">The current floors.</param>
    /// <param name="upgrade">The pending upgrade of this datacenter's floor.</param>
    /// <param name="program">This program.</param>
    /// <param name="supported">The highest level that all programs of this datacenter support, or 0 if it is unknown.</param>
    /// <param name="peers">The latest report of each other datacenter over its current connections, or null for a datacenter that has sent none.</param>
    /// <param name="now">The wall clock.</param>
    /// <param name="isAskedFor">Whether an operator has requested an immediate upgrade.</param>
    public static (MinimumFeatureLevels Floors, ScheduledUpgrade Rise) Decide(
        MinimumFeatureLevels levels, ScheduledUpgrade upgrade, ProgramRelease program, ushort supported, ImmutableArray<PeerRelease?> peers, DateTimeOffset now,
        bool isAskedFor)
    {
        // A peer's store floor needs no further proof. A program that does not support that level never gets a link (PeerAdmission.FindObstacle).
        var known = peers.Select(static peer => peer?.StoreFloor ?? 0).Where(level => level <= program.Supported).DefaultIfEmpty().Max();
        levels = levels.Raise((ushort)known, (ushort)known, program);
        if (FindCommon(supported, peers) is not { } common)
        {
            return (levels, upgrade);
        }

        var ahead = peers.Select(static peer => peer!.Floor).DefaultIfEmpty().Max();
        levels = levels.Raise(Math.Min(common, ahead), 0, program);
        if (common <= levels.Own)
        {
            upgrade = ScheduledUpgrade.None;
        }
        else if (isAskedFor || (upgrade.DueLevel(now) == common && peers.All(peer => peer!.Due == common)))
        {
            levels = levels.Raise(common, 0, program);
            upgrade = ScheduledUpgrade.None;
        }
        else if (upgrade.DueLevel(now) > common)
        {
            // The wait for a level covers the lower ones. A new store gets here if one of its founders runs an earlier release.
            upgrade = ScheduledUpgrade.WithoutWait(common, now);
        }
        else if (upgrade.Level != common || upgrade.IsAhead(now))
        {
            upgrade = ScheduledUpgrade.Begin(common, now);
        }

        return (levels.Raise(0, peers.Select(static peer => peer!.Floor).Append(levels.Own).Min(), program), upgrade);
    }

    /// <summary>Returns the highest level that all programs of the store support, or null if any of them has not reported.</summary>
    public static ushort? FindCommon(ushort supported, ImmutableArray<PeerRelease?> peers) =>
        supported == 0 || peers.Any(static peer => peer is null or { Supported: 0 })
            ? null
            : peers.Select(static peer => peer!.Supported).Append(supported).Min();
}
