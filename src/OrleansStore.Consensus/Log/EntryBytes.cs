namespace OrleansStore.Consensus.Log;

/// <summary>Sums the sizes of entries for flow control.</summary>
internal static class EntryBytes
{
    /// <summary>Returns the bytes of the entries' commands.</summary>
    public static long OfData(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        foreach (ref readonly var entry in entries)
        {
            bytes += entry.Data.Length;
        }

        return bytes;
    }

    /// <summary>Returns the sum of <see cref="Entry.SizeBytes"/>, which includes a fixed overhead per entry.</summary>
    public static long WithOverhead(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        foreach (ref readonly var entry in entries)
        {
            bytes += entry.SizeBytes;
        }

        return bytes;
    }
}
