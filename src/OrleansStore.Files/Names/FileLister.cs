using System.Collections.Immutable;
using System.Text;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Names;

/// <summary>Reads one page of names. The buckets skip what lies below a subdirectory, so its size costs nothing.</summary>
/// <param name="prefix">Only paths that begin with these bytes.</param>
/// <param name="delimiter">Ends the name of a subdirectory; empty to list all files.</param>
internal sealed class FileLister(byte[] prefix, byte[] delimiter)
{
    private NamespaceId _space;

    /// <summary>Whether the old versions and the delete markers are listed too.</summary>
    public bool HasVersions { get; init; }

    /// <summary>Returns the position in a list of versions after one of them, which need not exist any more.</summary>
    public static string PositionOf(string path, VersionId number) => $"{path}\0{number}";

    /// <summary>Returns the path in a position, and the number if it has one.</summary>
    public static (string Path, VersionId? Number) Split(string position) =>
        position.Split('\0', 2) is [var path, var number] ? (path, VersionId.Parse(number)) : (position, null);

    /// <summary>Returns a page. It has a next position only if another file or prefix follows.</summary>
    /// <param name="records">The keyspace.</param>
    /// <param name="after">The page begins after this text, and after the whole subdirectory in which it lies; empty for the first page.</param>
    /// <param name="limit">The maximum number of files and prefixes.</param>
    /// <param name="consistency">The read level.</param>
    /// <param name="moment">The present, or the deleted names.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async ValueTask<FilePage> ReadAsync(
        FileRecords records, string after, int limit, ReadConsistency consistency, ReadMoment moment, CancellationToken cancellationToken)
    {
        _space = HasVersions ? NamespaceId.Versions : NamespaceId.Files;
        var (items, prefixes) = (ImmutableArray.CreateBuilder<StoreFileInfo>(), ImmutableArray.CreateBuilder<string>());
        var (start, last) = (after.Length == 0 ? [] : StartAfter(Encoding.UTF8.GetBytes(Split(after).Path), Split(after).Number), after);
        while (true)
        {
            var missing = Math.Min(limit - items.Count - prefixes.Count + 1, ScanRequest.MaxLimit);
            var scan = new ScanRequest(_space, prefix, start, limit: missing, consistency: consistency)
            {
                Delimiter = moment.IsNow ? delimiter : default,
                Moment = moment,
            };
            var page = await records.ScanPageAsync(scan, cancellationToken);
            foreach (var record in page.Records.Where(record => record.Key.Bytes.Span.SequenceCompareTo(start) >= 0))
            {
                if (items.Count + prefixes.Count == limit)
                {
                    return new FilePage(items.DrainToImmutable(), prefixes.DrainToImmutable(), last);
                }

                var (path, number) = (VersionKeys.PathOf(record.Key.Bytes), VersionKeys.IdOf(record.Key.Bytes.Span));
                if (DirectoryLengthOf(path.Span) is > 0 and var length)
                {
                    prefixes.Add(last = Encoding.UTF8.GetString(record.Key.Bytes.Span[..length]));
                }
                else
                {
                    items.Add(HasVersions ? FileRecordLayout.Decode(record).AsVersion() : FileRecordLayout.Decode(record));
                    last = HasVersions ? PositionOf(items[^1].Path, items[^1].Version.Number) : items[^1].Path;
                }

                start = StartAfter(path.Span, number);
            }

            if (page.Next is not { } next)
            {
                return new FilePage(items.DrainToImmutable(), prefixes.DrainToImmutable(), null);
            }

            start = next.Span.SequenceCompareTo(start) > 0 ? next.ToArray() : start;
        }
    }

    /// <summary>Returns the length of the subdirectory in which a path lies, with its delimiter; 0 if it lies in none.</summary>
    private int DirectoryLengthOf(ReadOnlySpan<byte> path) =>
        delimiter.Length > 0 && path.StartsWith(prefix) && path[prefix.Length..].IndexOf(delimiter) is >= 0 and var index
            ? prefix.Length + index + delimiter.Length
            : 0;

    private byte[] StartAfter(ReadOnlySpan<byte> path, VersionId? number)
    {
        // No path is longer than this, so the rest of a longer text decides nothing.
        path = path[..Math.Min(path.Length, FileLimits.MaxPathBytes)];

        // UTF-8 has no byte 255, so the increment cannot overflow.
        return DirectoryLengthOf(path) is > 0 and var length ? [.. path[..(length - 1)], (byte)(path[length - 1] + 1)]
            : _space == NamespaceId.Versions ? [.. VersionKeys.Of(path.ToArray(), number ?? VersionId.Null).Bytes.Span, 0]
            : [.. path, 0];
    }
}
