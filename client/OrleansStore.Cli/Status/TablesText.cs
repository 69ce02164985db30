using System.Globalization;
using OrleansStore.Cli.Rendering;
using OrleansStore.Storage.Space;

namespace OrleansStore.Cli.Status;

/// <summary>Shows the records on disk in <c>ostore status</c>.</summary>
internal static class TablesText
{
    /// <summary>Returns an empty line and one row for each process that has tables, or nothing if none has any.</summary>
    public static IEnumerable<string> Lines(IEnumerable<SiloView> silos)
    {
        var rows = (from silo in silos where silo.Tables is { Count: > 0 } select (silo.Name, Own: silo.Tables!)).ToList();
        var table = new TextTable("datacenter", "tables", "on disk", "pending merges", "cache", "hit rate");
        foreach (var (name, own) in rows)
        {
            table.Add(
                name, own.Count.ToString(CultureInfo.InvariantCulture), ByteText.Of(own.DiskBytes), own.PendingMerges.ToString(CultureInfo.InvariantCulture),
                ByteText.Of(own.CacheBytes), own.CacheHitRate?.ToString("P1", CultureInfo.InvariantCulture) ?? "-");
        }

        return rows.Count > 0 ? table.Lines().Prepend("") : [];
    }
}
