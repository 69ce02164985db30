namespace OrleansStore;

/// <summary>The state of one version of a file.</summary>
public sealed class FileVersionState
{
    /// <summary>The revision that wrote this version. It names the version for as long as that is kept.</summary>
    /// <remarks>The <see cref="StoreFileInfo.Revision"/> of a current file is higher after an undeletion, or a change of its tags or its protection.</remarks>
    public Revision Revision { get; init; }

    /// <summary>When this version came to its path. After a move, that is later than <see cref="StoreFileInfo.Modified"/>.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>Decides who can delete it before <see cref="RetainUntil"/>.</summary>
    public RetentionMode Mode { get; init; }

    /// <summary>Whether the path has no newer version.</summary>
    public bool IsLatest { get; init; }

    /// <summary>Whether it records the deletion of the file, and so has no bytes.</summary>
    public bool IsDeleteMarker { get; init; }

    /// <summary>The time until which object lock refuses to delete it; null if it has no retention.</summary>
    public DateTimeOffset? RetainUntil { get; init; }

    /// <summary>Whether a legal hold keeps it from being deleted.</summary>
    public bool HasLegalHold { get; init; }

    /// <summary>Whether it was written while versioning was off or suspended, so that it may have replaced a version without a trace.</summary>
    internal bool IsUnversioned { get; init; }

    /// <summary>Equal for versions whose copies get the same ACL, tags and stored headers. Empty for none, and null if the server is too old.</summary>
    internal string? AttributeDigest { get; init; }
}
