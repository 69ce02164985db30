using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Reading;

/// <summary>A backup in the catalogue.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Store">The store whose folder has it.</param>
/// <param name="Summary">Its summary; null if the manifest cannot be read.</param>
/// <param name="Verified">The time of its last successful verification, if there was one.</param>
/// <param name="Damage">The error of its manifest or of its last verification, if there is one.</param>
internal sealed record ListedBackup(BackupId Id, StoreId Store, BackupSummary? Summary, WallTime? Verified, string? Damage)
{
    /// <inheritdoc cref="Folders.DamageMarker.Keyspaces"/>
    public IReadOnlyList<string>? DamagedKeyspaces { get; init; }

    /// <summary>In a folded list, the period that ends with this backup.</summary>
    public BackupPeriod? Period { get; init; }

    /// <summary>The time of its cut, or of the start of its run if the manifest cannot be read.</summary>
    public DateTimeOffset Time => Summary?.Time ?? Id.Time;

    /// <summary>Whether it shows one instant, is not partial, and has no known damage.</summary>
    public bool IsIntact => Summary is { HasCut: true, IsPartial: false } && Damage is null;
}
