using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;

namespace OrleansStore.Storage.Tables;

/// <summary>Reads every block of a table for a scrub.</summary>
internal static class TableVerifier
{
    private const int StepBytes = 64 << 10;

    public static async Task VerifyAsync(Table table, ScrubPace pace)
    {
        table.VerifyHead();
        using var values = new ValueReader(isBackground: true);
        var (bytes, verifiedEnd) = (0L, 0L);
        foreach (var section in table.Root.Sections)
        {
            using var cursor = new MergingCursor([table], section.FirstKey, isBackground: true);
            while (cursor.MoveNext())
            {
                var entry = cursor.Newest;
                bytes += entry.Key.Length + entry.Value.Length + (entry.IsSeparated ? VerifyValues(entry, values, ref verifiedEnd) : 0);
                if (bytes >= StepBytes)
                {
                    await pace(bytes);
                    bytes = 0;
                }
            }
        }

        await pace(bytes);
    }

    /// <summary>Reads the values that the table wrote for an entry, and returns their size. The entries refer to them first in the order of the file.</summary>
    private static long VerifyValues(SectionCursor entry, ValueReader values, ref long verifiedEnd)
    {
        var bytes = 0L;
        for (var pieces = new ValuePieces(entry.Value); pieces.MoveNext();)
        {
            if (pieces.Address is { } address && address.Table == entry.Table.Name.Number && address.Offset >= verifiedEnd)
            {
                bytes += values.Read(entry.Table, address).Length;
                verifiedEnd = address.Block.End;
            }
        }

        return bytes;
    }
}
