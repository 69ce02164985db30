using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Clustering;

/// <summary>Assembles a membership table from the records of a scan.</summary>
internal static class MembershipScan
{
    /// <summary>The ETag of version 0, which has no record.</summary>
    public const string EmptyTableETag = "0";

    /// <summary>Returns the table, or null if the records belong to different versions of it.</summary>
    /// <remarks>
    /// A scan of several pages is not a snapshot. It reads the version first, so each row is at least as recent as that version. If no row was written by a
    /// later version, the rows are therefore exactly those of that version.
    /// </remarks>
    public static MembershipTableData? TryAssemble(MembershipKeys keys, IReadOnlyList<StoreItem> items)
    {
        var byKey = items.ToDictionary(static item => item.Key);
        var version = byKey.TryGetValue(keys.Version, out var stored)
            ? new TableVersion(JsonRecord.Read<int>(stored), stored.Revision.ToString())
            : new TableVersion(0, EmptyTableETag);
        var rowPrefix = keys.RowPrefix;
        List<Tuple<MembershipEntry, string>> rows = [];
        foreach (var item in items.Where(item => item.Key.Bytes.Span.StartsWith(rowPrefix.Bytes.Span)))
        {
            var (writtenBy, entry) = JsonRecord.Read(item, static (SiloRecord record) => (record.TableVersion, record.ToEntry()));
            if (writtenBy > version.Version)
            {
                return null;
            }

            if (byKey.TryGetValue(keys.Heartbeat(entry.SiloAddress), out var heartbeat) && JsonRecord.Read<DateTime>(heartbeat) is var time
                && time > entry.IAmAliveTime)
            {
                entry.IAmAliveTime = time;
            }

            rows.Add(Tuple.Create(entry, item.Revision.ToString()));
        }

        return new MembershipTableData(rows, version);
    }
}
