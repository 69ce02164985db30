using System.Globalization;

namespace OrleansStore;

/// <summary>The id that precedes every key in logs, in snapshots and on the wire. Keys of different namespaces never collide.</summary>
/// <param name="Value">The raw number.</param>
public readonly record struct NamespaceId(uint Value)
{
    /// <summary>The namespace that is used if the caller specifies none.</summary>
    public static readonly NamespaceId Default;

    /// <summary>The namespace of the store's own records: locks, leases and intents.</summary>
    public static readonly NamespaceId System = new(1);

    /// <summary>The records that the etcd and Consul fronts and service discovery keep for themselves. Other callers cannot use them.</summary>
    internal static readonly NamespaceId Fronts = new(0x9F11E5A0);

    /// <summary>The names of files. A key is a path, and its value is described by <see cref="FileRecordLayout"/>.</summary>
    /// <remarks>
    /// Earlier releases let grain callers use any number, so the namespaces of files have numbers that no program is likely to have chosen.
    /// </remarks>
    internal static readonly NamespaceId Files = new(0x9F11E5A1);

    /// <summary>All other records of files: uploads, blocks, trash and disks. Their keys are described by <see cref="ContentKeys"/>.</summary>
    internal static readonly NamespaceId Contents = new(0x9F11E5A2);

    /// <summary>The old versions and delete markers of files, from feature level 5. Their keys are described by <see cref="VersionKeys"/>.</summary>
    internal static readonly NamespaceId Versions = new(0x9F11E5A3);

    /// <summary>The records that buckets derive from documents and schemas, from feature level 9. They have no events, and no backup holds them.</summary>
    internal static readonly NamespaceId Indexes = new(0x9F11E5A4);

    /// <summary>Whether this is <see cref="Files"/>, <see cref="Versions"/> or <see cref="Contents"/>.</summary>
    internal bool BelongsToFiles => HoldsFiles || this == Contents;

    /// <summary>Whether this is <see cref="Files"/> or <see cref="Versions"/>, whose values have the same layout.</summary>
    internal bool HoldsFiles => this == Files || this == Versions;

    /// <summary>The length of its longest key.</summary>
    internal int MaxKeyBytes => this == Versions ? VersionKeys.MaxBytes : StoreLimits.MaxKeyBytes;

    /// <summary>The number in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
