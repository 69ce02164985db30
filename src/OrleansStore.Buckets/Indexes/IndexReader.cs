using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Buckets.Records;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>Reads one page of an <see cref="IndexScan"/> from the records of one or several buckets.</summary>
/// <remarks>It first selects the next positions of all buckets, with one cursor at a time, and then reads only the documents of those.</remarks>
internal sealed class IndexReader(ScanRequest request, IndexScan scan, IReadOnlyList<RecordReader> buckets)
{
    private const int MaxBatch = 1024;

    // The size of the documents after which a page ends, even if none has passed the filters.
    private const int MaxExaminedBytes = 16 << 20;

    private readonly byte[] _entries = IndexKeys.PrefixOf(IndexRecord.Entry, scan.Build);
    private readonly bool _hasArray = scan.Index.Definition.HasArray;
    private readonly bool _maySkip = scan.Index.Definition.HasArray || !scan.Filters.IsEmpty;
    private long _examinedBytes;

    /// <summary>Returns the page, without a revision or an index.</summary>
    public ScanPage Read()
    {
        var copy = IndexKeys.Of(IndexRecord.Copy, scan.Collection.Span);
        if (!buckets.All(records => records.TryGet(copy, out var record) && CollectionCopy.Serves(record.Value, scan.Build)
            && !(scan.ExpectsNoVersions && CollectionCopy.HasVersions(record.Value.Span))))
        {
            return PageOf([], next: null) with { Status = ReadStatus.NotReached };
        }

        if (scan.Kind == IndexScanKind.Claim)
        {
            return PageOf(
                ClaimId.TryParse(new(NamespaceId.Default, request.Prefix)) is { } id && buckets[0].TryGet(id.Key, out var claim) ? [claim.ToRecord()] : [],
                next: null);
        }

        if (!request.IncludeTotals)
        {
            return ReadPositions();
        }

        var count = scan.Ranges.Select(range => KeysOf(range, default)).Sum(keys => buckets.Sum(each => (long)each.CountIn(keys)));
        return PageOf([], next: null) with { Totals = default(PageTotals) with { Count = count } };
    }

    private ScanPage ReadPositions()
    {
        var page = ImmutableArray.CreateBuilder<StoreRecord>();
        var (from, examined, bytes) = (scan.From, 0, 0L);
        for (var batch = request.Limit; ; batch = Math.Max(batch, Math.Min(4 * batch, MaxBatch)))
        {
            var found = Select(from, batch + 1);
            foreach (var (index, candidate) in found.Index())
            {
                // If positions can be without a result, a full page looks for the next result, so that its cursor does not lead to an empty page.
                if ((page.Count == request.Limit && !_maySkip) || examined == IndexLimits.MaxExaminedEntries || _examinedBytes > MaxExaminedBytes)
                {
                    return PageOf(page.DrainToImmutable(), candidate.Position);
                }

                if (index < batch && ++examined > 0 && Show(candidate) is { } record)
                {
                    bytes += record.Key.Bytes.Length + record.ContentType.Length + record.Value.Length;
                    if (page.Count == request.Limit || (bytes > request.MaxBytes && page.Count > 0))
                    {
                        return PageOf(page.DrainToImmutable(), candidate.Position);
                    }

                    page.Add(record);
                }
            }

            if (found.Count <= batch)
            {
                return PageOf(page.DrainToImmutable(), next: null);
            }

            from = found[^1].Position;
        }
    }

    /// <summary>Returns the first distinct positions of all buckets and ranges.</summary>
    private List<Candidate> Select(ReadOnlyMemory<byte> from, int count)
    {
        var found = new List<Candidate>(count + 1);
        var order = Comparer<Candidate>.Create((left, right) => request.Compare(left.Position.Span, right.Position.Span));
        foreach (var range in scan.Ranges)
        {
            var (keys, skipped) = scan.Kind == IndexScanKind.Unindexed
                ? (KeyRange.Of(NamespaceId.Default, request.Prefix, from), 0)
                : (KeysOf(range, from), _entries.Length + range.Fixed.Length);
            foreach (var records in keys.IsEmpty ? [] : buckets)
            {
                foreach (var record in request.IsDescending ? records.Descend(keys) : records.Range(keys))
                {
                    var candidate = new Candidate(record.DetachedKey, skipped, records);
                    var place = found.Count == 0 || order.Compare(found[^1], candidate) < 0 ? ~found.Count : found.BinarySearch(candidate, order);
                    if (place < 0)
                    {
                        found.Insert(~place, candidate);
                        found.RemoveRange(Math.Min(count, found.Count), Math.Max(0, found.Count - count));
                    }

                    if ((place < 0 ? ~place : place) >= count - 1)
                    {
                        break;
                    }
                }
            }
        }

        return found;
    }

    private KeyRange KeysOf(ValueRange range, ReadOnlyMemory<byte> from)
    {
        var start = !request.IsDescending && from.Span.SequenceCompareTo(range.Start) > 0 ? from.Span : range.Start;
        var end = request.IsDescending && !from.IsEmpty && from.Span.SequenceCompareTo(range.End) < 0 ? KeyRange.SuccessorOf(from.Span) : range.End;
        return new KeyRange(NamespaceId.Indexes, (byte[])[.. _entries, .. range.Fixed, .. start], (byte[])[.. _entries, .. range.Fixed, .. end]);
    }

    /// <summary>Returns the result for a position; null if it has none.</summary>
    private StoreRecord? Show(Candidate candidate)
    {
        var entry = new IndexEntry(scan.Collection, candidate.Key);
        var exists = candidate.Records.TryGet(scan.Kind == IndexScanKind.Unindexed ? candidate.Key : entry.Document, out var document);
        _examinedBytes += exists ? document.ValueBytes : 0;
        var doubt = default((int Filter, FilterVerdict Verdict)?);
        var isShown = scan.Kind switch
        {
            IndexScanKind.Unindexed => LacksEntry(candidate, document),
            IndexScanKind.Stale => !exists || !IndexValues.Contains(scan.Index.Of(document.Value), entry.Values.Span),
            _ => exists && Matches(entry, candidate.Skipped - _entries.Length, document, out doubt),
        };
        var position = new StoreKey(NamespaceId.Default, candidate.Position);
        return !isShown ? null
            : doubt is var (filter, verdict) ? IndexScan.DoubtAt(position, filter, verdict)
            : scan.Kind == IndexScanKind.Documents && request.IncludeValues ? document.ToRecord() with { Key = position }
            : IndexScan.ResultAt(position);
    }

    private bool LacksEntry(Candidate candidate, PackedRecord document) =>
        CollectionName.IdOf(candidate.Key).Length is 0 or > IndexLimits.MaxIdBytes || scan.Index.Of(document.Value) is not [_, ..] all
        || all.Exists(values => !candidate.Records.TryGet(IndexEntry.Of(candidate.Key, scan.Build, values).Key, out _));

    private bool Matches(IndexEntry entry, int fixedBytes, PackedRecord document, out (int Filter, FilterVerdict Verdict)? doubt)
    {
        doubt = null;
        if (!_maySkip)
        {
            return true;
        }

        using var json = DocumentJson.TryParse(document.Value);

        // A document with several entries in the ranges appears at the first of them.
        return json is not null && Passes(json.RootElement, out doubt)
            && !(_hasArray && scan.Index.Of(json.RootElement, out _).Exists(values => scan.Ranges.Any(range =>
                range.Contains(values) && request.Compare(values.AsSpan(range.Fixed.Length), entry.Values.Span[fixedBytes..]) < 0)));
    }

    /// <summary>Whether no filter rejects a document. The doubt names the first filter that cannot decide.</summary>
    private bool Passes(JsonElement document, out (int Filter, FilterVerdict Verdict)? doubt)
    {
        doubt = null;
        var isOlder = scan.ReaderVersion > 1 && DocumentJson.VersionOf(document) < scan.ReaderVersion;
        for (var i = 0; i < scan.Filters.Length; i++)
        {
            var verdict = scan.Filters[i].Test(document, isOlder);
            if (verdict == FilterVerdict.Rejected || (verdict != FilterVerdict.Accepted && !scan.ReportsDoubts))
            {
                return false;
            }

            doubt ??= verdict == FilterVerdict.Accepted ? null : (i, verdict);
        }

        return true;
    }

    private ScanPage PageOf(ImmutableArray<StoreRecord> records, ReadOnlyMemory<byte>? next) =>
        new(ReadStatus.Found, records, next, Revision.None, LogIndex.None) { IsDescending = request.IsDescending };

    private sealed record Candidate(StoreKey Key, int Skipped, RecordReader Records)
    {
        public ReadOnlyMemory<byte> Position => Key.Bytes[Skipped..];
    }
}
