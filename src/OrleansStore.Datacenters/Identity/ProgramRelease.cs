using System.Reflection;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The version of a program and the formats that it can read, as fixed by its release. Tests substitute other releases.</summary>
/// <param name="LinkLevel">The level that it announces in its hellos. See <see cref="PeerIdentity.CurrentFeatureLevel"/>.</param>
/// <param name="Supported">The highest feature level of data that it knows, see <see cref="FeatureLevels"/>.</param>
/// <param name="Name">Its version, for display. ASCII, at most <see cref="MaxNameBytes"/> characters.</param>
internal sealed record ProgramRelease(uint LinkLevel, ushort Supported, string Name)
{
    public const int MaxNameBytes = 28;

    /// <summary>This program.</summary>
    public static ProgramRelease Current { get; } = new(PeerIdentity.CurrentFeatureLevel, FeatureLevels.Supported, ReadName());

    /// <summary>The oldest release that may run beside this one. Older peers are refused, and older data is raised to its level.</summary>
    public static ProgramRelease Oldest { get; } = new(LinkLevel: 10, FeatureLevels.Oldest, "0.9.0");

    /// <summary>The advice to an operator whose store still has a server before <see cref="Oldest"/>.</summary>
    public string UpgradeProcedure =>
        $"stop all servers of the store, install release {Name} on each, and start them again (see \"Releases before 0.9\" in the manual's page on upgrades)";

    private static string ReadName()
    {
        var version = typeof(ProgramRelease).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
        return version.Length <= MaxNameBytes ? version : version[..MaxNameBytes];
    }
}
