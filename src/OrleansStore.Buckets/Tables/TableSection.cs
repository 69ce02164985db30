namespace OrleansStore.Buckets.Tables;

/// <summary>The first byte of the keys in a bucket's tables. The values are stored: append only, and 0 is never valid.</summary>
internal enum TableSection : byte
{
    Records = 1,
    RecordsByExpiry = 2,
    RecordsByOwner = 3,
    IdempotencyKeys = 4,
    IdempotencyKeysByTime = 5,
    Events = 6,
    Revisions = 7,
}
