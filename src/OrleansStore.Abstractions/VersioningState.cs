namespace OrleansStore;

/// <summary>Says whether a top-level directory keeps the versions of its files.</summary>
public enum VersioningState
{
    /// <summary>It has never kept versions. A directory cannot return to this state.</summary>
    Off = 0,

    /// <summary>Each write adds a version, and each deletion adds a delete marker.</summary>
    Enabled = 1,

    /// <summary>It keeps the versions that it has, and each write replaces only the null version.</summary>
    Suspended = 2,

    /// <summary>Versioning is enabled, and versions can have retentions and legal holds. A directory cannot leave this state.</summary>
    Locked = 3,
}
