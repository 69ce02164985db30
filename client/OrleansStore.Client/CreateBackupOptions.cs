namespace OrleansStore.Client;

/// <summary>The options of <see cref="StoreBackups.CreateWithOptionsAsync"/>.</summary>
public sealed class CreateBackupOptions
{
    /// <summary>The name of the target; null for the only one.</summary>
    public string? Target { get; init; }

    /// <summary>At most 50 keyspaces to leave out. The default keyspace cannot be one of them.</summary>
    public IReadOnlyList<string> Exclude { get; init; } = [];

    /// <summary>Whether a datacenter without a backup key may write to a target whose newest backup is encrypted.</summary>
    public bool AllowPlaintext { get; init; }

    /// <summary>Whether the target was emptied or replaced on purpose. Otherwise a target that has lost its backups counts as not mounted.</summary>
    public bool NewTarget { get; init; }

    /// <summary>Whether to write everything again, and use no object of an earlier backup.</summary>
    public bool Full { get; init; }
}
