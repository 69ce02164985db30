using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// The floors: the minimum feature levels that a program must support to open the data of this datacenter and of every datacenter. They are part of the
/// formation record, and are durable before they are announced.
/// </summary>
/// <param name="Own">The feature level that a program must support to open this datacenter's data.</param>
/// <param name="Store">
/// The lowest floor of all datacenters, as far as is known here, and thus the highest level that buckets may use. It never exceeds <paramref name="Own"/>. It
/// also holds for unreachable datacenters, because floors never decrease, and for new ones, because they adopt it before they exchange payloads.
/// </param>
/// <param name="NeededRelease">
/// The release that raised <paramref name="Own"/>, for the error message of a program that is too old. Empty if the floor was never raised.
/// </param>
internal readonly record struct MinimumFeatureLevels(ushort Own, ushort Store, string NeededRelease)
{
    /// <summary>Any release can open the data.</summary>
    public static MinimumFeatureLevels Initial => new(FeatureLevels.Initial, FeatureLevels.Initial, string.Empty);

    /// <summary>Raises the floors to the level of the oldest supported release. That needs no agreement, because no older release gets a link.</summary>
    public MinimumFeatureLevels RaiseToOldest() => Raise(FeatureLevels.Oldest, FeatureLevels.Oldest, ProgramRelease.Oldest);

    /// <summary>Raises the floors.</summary>
    /// <param name="own">The new floor of this datacenter. A higher current value is kept.</param>
    /// <param name="store">The new floor of the store. A higher current value is kept.</param>
    /// <param name="release">A release that supports them.</param>
    public MinimumFeatureLevels Raise(ushort own, ushort store, ProgramRelease release) => own > Own
        ? new MinimumFeatureLevels(own, Math.Max(store, Store), release.Name)
        : this with { Store = Math.Max(store, Store) };
}
