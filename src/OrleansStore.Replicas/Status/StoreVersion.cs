using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>The releases that run the store, the feature level of its data, and whether a rollback is possible.</summary>
/// <param name="Datacenter">The name of the datacenter that answers.</param>
/// <param name="Level">The feature level of the data. All datacenters support it, and buckets may use it.</param>
/// <param name="NewestLevel">The highest level that the program of this datacenter knows.</param>
/// <param name="Datacenters">All datacenters, by name.</param>
public sealed record StoreVersion(string Datacenter, ushort Level, ushort NewestLevel, ImmutableArray<DatacenterVersion> Datacenters)
{
    /// <summary>
    /// The time of the automatic upgrade to <see cref="NewestLevel"/>; null if the data is already upgraded or not all datacenters are ready.
    /// </summary>
    public DateTimeOffset? RisesAt { get; init; }

    /// <summary>Whether an upgrade of the data is pending.</summary>
    public bool IsPending => Level < NewestLevel;

    /// <summary>Whether the release before this one can still open all data.</summary>
    public bool CanGoBack => IsPending && Datacenters.All(datacenter => datacenter.DataLevel is null || datacenter.DataLevel < NewestLevel);

    /// <summary>A sentence that explains why the data cannot be upgraded now; null if nothing blocks the upgrade or none is pending.</summary>
    public string? WaitsFor
    {
        get
        {
            var reasons = Datacenters.Where(datacenter => !(datacenter.KnownLevel >= NewestLevel)).Select(datacenter =>
                datacenter.KnownLevel is { } known
                    ? $"{datacenter.Name} runs {(datacenter.Release is { } release ? $"release {release}" : "an older release")}, which supports feature " +
                        $"level {known}"
                : $"{datacenter.Name} has not reported its release").ToArray();
            return IsPending && reasons.Length > 0 ? $"{string.Join("; ", reasons)}." : null;
        }
    }
}
