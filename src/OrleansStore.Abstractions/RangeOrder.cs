namespace OrleansStore;

/// <summary>The field by which a read sorts. The values are part of the log and wire formats: they are append-only, and 0 is never valid.</summary>
internal enum RangeOrder : byte
{
    Key = 1,
    Version = 2,
    CreateRevision = 3,
    ModifyRevision = 4,
    Value = 5,
}
