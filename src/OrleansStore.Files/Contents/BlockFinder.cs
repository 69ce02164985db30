using System.Runtime.CompilerServices;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Contents;

/// <summary>Finds the block records of one version of a file.</summary>
/// <remarks>
/// A key names the same bytes for as long as it exists, so even an outdated record is never wrong. The finder may therefore ask the nearest replica first, and
/// the leader only for what that lacks.
/// </remarks>
internal sealed class BlockFinder(FileRecords records, StoreFileInfo file)
{
    private const int PageBlocks = 128;

    private PartLayout? _layout = file.HasLayout ? null : PartLayout.Empty;

    /// <summary>Returns the parts that the commit of the file chose; none if it was written in one piece.</summary>
    public async ValueTask<PartLayout> GetLayoutAsync(CancellationToken cancellationToken)
    {
        if (_layout is null)
        {
            var key = ContentKeys.Of(ContentKind.Layout, file.Content);
            var record = await records.GetAsync(key, ReadConsistency.Eventual, cancellationToken) ?? await records.GetAsync(key, cancellationToken);
            _layout = record is null ? throw await ExplainAbsenceAsync(cancellationToken) : PartLayout.Decode(record.Value.Span);
        }

        return _layout;
    }

    /// <summary>Lists the blocks that overlap the range <c>[position, end)</c> of the file, in order and without gaps.</summary>
    public async IAsyncEnumerable<PlacedBlock> FindAsync(
        long position, long end, ReadConsistency consistency, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var layout = await GetLayoutAsync(cancellationToken);
        var start = 0L;
        foreach (var (part, size) in layout.Parts.Add((0, file.Size - layout.Size)))
        {
            while (position < Math.Min(end, start + size))
            {
                var place = new Place(part, start, size, position, end);
                var page = await ReadPageAsync(place, consistency, cancellationToken);
                if (page.Count == 0 && consistency != ReadConsistency.Linearizable)
                {
                    page = await ReadPageAsync(place, ReadConsistency.Linearizable, cancellationToken);
                }

                position = page.Count > 0 ? page[^1].End : throw await ExplainAbsenceAsync(cancellationToken);
                foreach (var block in page)
                {
                    yield return block;
                }
            }

            start += size;
        }
    }

    /// <summary>Reads the present record of a block.</summary>
    public async ValueTask<PlacedBlock> RefreshAsync(PlacedBlock block, CancellationToken cancellationToken) =>
        await records.GetAsync(block.Key, cancellationToken) is { } record
            ? block with { Record = BlockRecord.Decode(record.Value) }
            : throw await ExplainAbsenceAsync(cancellationToken);

    private async ValueTask<List<PlacedBlock>> ReadPageAsync(Place place, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        // Most small files and most parts are one block, and a read of one key is cheaper than a scan.
        if (place.Start + place.Size - place.Position <= FileLimits.MaxBlockBytes
            && await records.GetAsync(ContentKeys.Block(file.Content, place.Part, place.Size), consistency, cancellationToken) is { } last
            && place.TakeAdjoining([last]) is { Count: > 0 } only)
        {
            return only;
        }

        var first = ContentKeys.Block(file.Content, place.Part, place.Position - place.Start + 1);
        var scan = new ScanRequest(
            first.Namespace, ContentKeys.Blocks(file.Content, place.Part).Bytes, first.Bytes, limit: PageBlocks, consistency: consistency);
        return place.TakeAdjoining((await records.ScanPageAsync(scan, cancellationToken)).Records);
    }

    private async ValueTask<StoreException> ExplainAbsenceAsync(CancellationToken cancellationToken) =>
        await records.GetAsync(FileLimits.KeyOf(file.Path), cancellationToken) is { } name && FileRecordLayout.ContentOf(name.Value.Span) == file.Content
            ? new StoreException(ErrorCode.FileDamaged, "A block of the file has no record. Run 'ostore file check'.")
            : new StoreException(ErrorCode.Compacted, "This version of the file was replaced or deleted, and its blocks have been removed.");

    /// <summary>A range of the file that begins in one part.</summary>
    private readonly record struct Place(ulong Part, long Start, long Size, long Position, long End)
    {
        /// <summary>Returns the blocks that continue the range without a gap.</summary>
        public List<PlacedBlock> TakeAdjoining(IEnumerable<StoreRecord> found)
        {
            var (blocks, position) = (new List<PlacedBlock>(), Position);
            foreach (var record in found)
            {
                var block = BlockRecord.Decode(record.Value);
                var placed = new PlacedBlock(record.Key, Start + ContentKeys.PlaceOf(record.Key.Bytes.Span).End - block.Length, block);
                if (placed.Offset > position || position >= End)
                {
                    break;
                }

                blocks.Add(placed);
                position = placed.End;
            }

            return blocks;
        }
    }
}
