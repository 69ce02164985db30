namespace OrleansStore;

/// <summary>The kind of an <see cref="OrderedStep"/>. The values are part of the log and wire formats: they are append-only, and 0 is never valid.</summary>
internal enum OrderedStepKind : byte
{
    Put = 1,
    Delete = 2,
    Read = 3,
    If = 4,
    Check = 5,
    EndLease = 6,
    EndLeasesOf = 7,
    Compact = 8,
    LiftRevision = 9,
}
