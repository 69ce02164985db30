namespace OrleansStore.Buckets.Records;

/// <summary>The fields of a record that only ordered transactions write. A record stores them only if one is not 0, which needs feature level 3.</summary>
/// <param name="UpperFlags">The high half of <see cref="StoreRecord.WideFlags"/>.</param>
/// <param name="LockIndex">See <see cref="StoreRecord.LockIndex"/>.</param>
internal readonly record struct RecordExtension(uint UpperFlags, ulong LockIndex)
{
    public const int Bytes = sizeof(uint) + sizeof(ulong);
}
