using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Keeping.Plans;

/// <summary>Whether a disk can be reached, or for how long it could not.</summary>
internal enum Presence
{
    Present = 1,

    /// <summary>Unreachable for less than <see cref="KeepingOptions.ShortAbsenceTime"/>.</summary>
    JustLeft = 2,

    /// <summary>Unreachable for less than <see cref="KeepingOptions.AbsenceTime"/>.</summary>
    Away = 3,

    LongAway = 4,
}

/// <summary>What a process knows of a disk from its reports, its record and the topology.</summary>
/// <param name="Id">The disk.</param>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Silo">The silo that serves it; empty if that is not known.</param>
internal sealed record KnownDisk(DiskId Id, DatacenterId Datacenter, string Silo)
{
    /// <summary>The number of its silo, or <see cref="SiloId.None"/> if that is not known. The silos that share a database have one number.</summary>
    public SiloId Owner { get; init; } = Datacenter;

    public DiskStatus Status { get; init; } = DiskStatus.Active;

    public Presence Presence { get; init; } = Presence.Present;

    /// <summary>Whether the disk last reported that it has space and works.</summary>
    public bool HasSpace { get; init; } = true;

    /// <summary>Whether the disk has checked since its start that it has the copies that the records name.</summary>
    public bool IsSwept { get; init; } = true;

    /// <summary>The share of its volume that copies cannot use, from 0 to 100.</summary>
    public int FillPercent { get; init; }

    /// <summary>Its part of the capacity of its silo.</summary>
    public long CapacityBytes { get; init; }

    /// <inheritdoc cref="DiskReport.Weight"/>
    public long Weight { get; init; }

    public bool IsPresent => Presence == Presence.Present;

    public bool IsServing => IsPresent && Status == DiskStatus.Active;

    public bool TakesCopies => IsServing && HasSpace;
}
