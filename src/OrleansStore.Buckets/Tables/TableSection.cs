namespace OrleansStore.Buckets.Tables;

/// <summary>The first byte of the keys in a bucket's tables. The values are stored: append only, and 0 is never valid.</summary>
/// <remarks>
/// A record has its namespace and key as the key, and the rest of the packed record as the value. An index puts the expiry or owner before that key, and has
/// the record's header. An idempotency key is stored by its text with the answer, and by its time and text without a value. <c>HistoryEntries</c> draws the
/// other two.
/// </remarks>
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
