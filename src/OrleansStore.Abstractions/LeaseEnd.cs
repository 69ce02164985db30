namespace OrleansStore;

/// <summary>The effect of the end of a <see cref="LocalLease"/> on its records. The values are stored: append only, 0 is never valid.</summary>
internal enum LeaseEnd : byte
{
    /// <summary>The records are deleted.</summary>
    Delete = 1,

    /// <summary>Records of the default namespace stay, without an owner. The others are deleted.</summary>
    Release = 2,
}
