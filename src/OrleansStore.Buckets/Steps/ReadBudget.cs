namespace OrleansStore.Buckets.Steps;

/// <summary>Counts the records that the reads of one transaction return. The first record always fits.</summary>
internal struct ReadBudget(int maxRecords, long maxBytes)
{
    private int _records;
    private long _bytes;

    /// <param name="bytes">The size of the record's key, content type and value.</param>
    public bool TryTake(int bytes)
    {
        if (_records == maxRecords || (_records > 0 && _bytes + bytes > maxBytes))
        {
            return false;
        }

        _records++;
        _bytes += bytes;
        return true;
    }
}
