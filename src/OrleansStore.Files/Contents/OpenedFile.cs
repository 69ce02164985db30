using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Contents;

/// <summary>One version of a file that can be read until it is disposed of, whatever happens to its name.</summary>
/// <remarks>A replaced or deleted content is kept for the keyspace's history. While the file is open, a pin extends that time again and again.</remarks>
internal sealed class OpenedFile : IDisposable
{
    private const int MaxRefreshes = 3;

    private readonly FileScope _scope;
    private readonly BlockFinder _finder;
    private readonly IDisposable? _pinning;

    public OpenedFile(FileScope scope, StoreFileInfo file, ReadOnlyMemory<byte> inlineBytes)
    {
        (_scope, Info, InlineBytes) = (scope, file, inlineBytes);
        _finder = new BlockFinder(scope.Records, file);
        if (file.Content != ContentId.None)
        {
            _pinning = scope.Repeat(scope.History / 3, "pin a file that is being read", async (records, token) =>
                await records.WriteAsync(Transaction.Of(Pin(scope, file.Content)), token));
        }
    }

    public StoreFileInfo Info { get; }

    /// <summary>All bytes of a file without a content; otherwise empty.</summary>
    public ReadOnlyMemory<byte> InlineBytes { get; }

    /// <summary>Returns the step that keeps the keeper from dropping a content for the length of the history.</summary>
    public static Operation Pin(FileScope scope, ContentId content) =>
        Operation.Put(ContentKeys.Of(ContentKind.Pin, content), default, expiry: Expiry.After(scope.History));

    /// <summary>Returns the sizes of the parts with which the file was committed; none if it was written in one piece. Appended bytes follow them.</summary>
    public async ValueTask<ImmutableArray<long>> GetPartSizesAsync(CancellationToken cancellationToken) =>
        [.. (await _finder.GetLayoutAsync(cancellationToken)).Parts.Select(part => part.Size)];

    /// <summary>Lists the blocks from a position on, with their present copies.</summary>
    public IAsyncEnumerable<PlacedBlock> ListBlocksAsync(long offset, CancellationToken cancellationToken) =>
        _finder.FindAsync(offset, Info.Content == ContentId.None ? 0 : Info.Size, ReadConsistency.Linearizable, cancellationToken);

    /// <summary>Returns the name of a datacenter that holds a copy; null if it has left the store.</summary>
    public string? NameOf(DatacenterId datacenter) => _scope.Router.Map.Topology.Find(datacenter)?.Name;

    /// <summary>Returns a range as a stream that can only be read asynchronously. The caller disposes of it asynchronously.</summary>
    public Stream OpenStream(long offset, long length, CancellationToken cancellationToken) =>
        new PieceStream(ReadAsync(offset, length, cancellationToken).GetAsyncEnumerator(cancellationToken));

    /// <summary>Reads exactly the bytes of a range, verified, or throws. A piece is not empty, and is valid until the enumeration continues.</summary>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.FileDamaged"/>, <see cref="ErrorCode.Unavailable"/>, <see cref="ErrorCode.Throttled"/> or <see cref="ErrorCode.Compacted"/>.
    /// </exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(long offset, long length, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(length, Info.Size - offset);
        if (length == 0)
        {
            yield break;
        }

        if (Info.Content == ContentId.None)
        {
            yield return InlineBytes.Slice((int)offset, (int)length);
            yield break;
        }

        var end = offset + length;
        await foreach (var found in _finder.FindAsync(offset, end, ReadConsistency.Eventual, cancellationToken))
        {
            var (block, blockEnd) = (found, Math.Min(end, found.End));
            for (var refreshes = 0; offset < blockEnd; refreshes++)
            {
                await using var pieces = ReadBlockAsync(block, offset, blockEnd, cancellationToken).GetAsyncEnumerator(cancellationToken);
                while (true)
                {
                    try
                    {
                        if (!await pieces.MoveNextAsync())
                        {
                            break;
                        }
                    }
                    catch (StoreException failure) when (failure.Code is ErrorCode.FileDamaged or ErrorCode.Unavailable && refreshes < MaxRefreshes)
                    {
                        // The copies may have moved since the record was read.
                        var tried = block.Record.Copies;
                        block = await _finder.RefreshAsync(block, cancellationToken);
                        if (block.Record.Copies.All(copy => tried.Any(old => old.Id == copy.Id)))
                        {
                            throw;
                        }

                        break;
                    }

                    offset += pieces.Current.Length;
                    yield return pieces.Current;
                }
            }
        }
    }

    public void Dispose() => _pinning?.Dispose();

    private IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBlockAsync(PlacedBlock block, long offset, long end, CancellationToken cancellationToken)
    {
        var home = new BlockHome(_scope.Records.Keyspace, Info.Content);
        return _scope.Runtime.Blocks.ReadAsync(home, block.Record, (int)(offset - block.Offset), (int)(end - offset), ReportDamage, cancellationToken);

        void ReportDamage(BlockCopy copy) =>
            _scope.Start("mark a damaged copy", async (records, token) => await records.MarkDamagedAsync(block.Key, copy.Id, token));
    }
}
