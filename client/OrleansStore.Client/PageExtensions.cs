using System.Buffers.Text;
using System.Runtime.CompilerServices;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Reads a range in pages, with a text cursor that can be given to a browser.</summary>
public static class PageExtensions
{
    /// <summary>Reads one page of the records with a key prefix. The pages are not a snapshot, but none repeats or skips a record that stays.</summary>
    /// <param name="store">The store.</param>
    /// <param name="prefix">The key prefix; empty for all records.</param>
    /// <param name="limit">The number of records in the page, from 1 to <see cref="ScanRequest.MaxLimit"/>.</param>
    /// <param name="cursor">The cursor from the previous page; null or empty for the first. Even a forged one cannot leave the prefix or the bounds.</param>
    /// <param name="options">The order, the bounds and the consistency; null for the defaults. Their limit and page size are ignored.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The limit is out of range, or the cursor is not from a scan of this range in this order.</exception>
    /// <exception cref="StoreException">The page was not served in time, or was refused.</exception>
    public static ValueTask<StorePage<StoreItem>> ScanPageAsync(
        this IStore store, string prefix, int limit, string? cursor = null, ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        ReadAsync(NotNull(store).ScanAsync, static item => item.Key, Continue(prefix, limit, cursor, options), cancellationToken);

    /// <inheritdoc cref="ScanPageAsync(IStore, string, int, string?, ScanOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<StorePage<StoreItem>> ScanPageAsync(
        this IStore store, string prefix, int limit, string? cursor, CancellationToken cancellationToken) =>
        store.ScanPageAsync(prefix, limit, cursor, options: null, cancellationToken);

    /// <inheritdoc cref="ScanPageAsync(IStore, string, int, string?, ScanOptions?, CancellationToken)"/>
    public static ValueTask<StorePage<StoreItem<T>>> ScanPageAsync<T>(
        this IStore<T> store, string prefix, int limit, string? cursor = null, ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        ReadAsync(NotNull(store).ScanAsync, static item => item.Key, Continue(prefix, limit, cursor, options), cancellationToken);

    /// <inheritdoc cref="ScanPageAsync(IStore, string, int, string?, ScanOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<StorePage<StoreItem<T>>> ScanPageAsync<T>(
        this IStore<T> store, string prefix, int limit, string? cursor, CancellationToken cancellationToken) =>
        store.ScanPageAsync(prefix, limit, cursor, options: null, cancellationToken);

    // A cursor is this byte and the last key of its page, in base64url.
    private static byte MarkOf(ScanOptions scan) => (byte)(scan.Descending ? 'd' : 'a');

    private static ScanOptions Continue(string prefix, int limit, string? cursor, ScanOptions? options)
    {
        // One more record shows whether there is a next page.
        var scan = TextKeyExtensions.WithPrefix(options, prefix) with { Limit = InRange(limit, 1, ScanRequest.MaxLimit) + 1, PageSize = ScanRequest.MaxLimit };
        if (string.IsNullOrEmpty(cursor))
        {
            return scan;
        }

        if (!Base64Url.IsValid(cursor) || Base64Url.DecodeFromChars(cursor) is not [var mark, .. var last] || mark != MarkOf(scan) || !Contains(scan, last))
        {
            throw new ArgumentException("The cursor is not from a scan of this range in this order. Pass the NextCursor of the previous page.", nameof(cursor));
        }

        return scan.Descending ? scan with { End = last } : scan with { Start = (byte[])[.. last, 0] };
    }

    private static bool Contains(ScanOptions scan, ReadOnlySpan<byte> key) => key.Length is > 0 and <= StoreLimits.MaxKeyBytes
        && key.StartsWith(scan.Prefix.Span) && key.SequenceCompareTo(scan.Start.Span) >= 0 && (scan.End.IsEmpty || key.SequenceCompareTo(scan.End.Span) < 0);

    private static async ValueTask<StorePage<TItem>> ReadAsync<TItem>(
        Func<ScanOptions, CancellationToken, IAsyncEnumerable<TItem>> read, Func<TItem, StoreKey> keyOf, ScanOptions scan, CancellationToken cancellationToken)
    {
        List<TItem> items = [];

        // The loop continues on the caller's scheduler, which a grain needs.
        await foreach (var item in read(scan, cancellationToken).ConfigureAwait(true))
        {
            if (items.Count + 1 == scan.Limit)
            {
                return new([.. items], Base64Url.EncodeToString([MarkOf(scan), .. keyOf(items[^1]).Bytes.Span]));
            }

            items.Add(item);
        }

        return new([.. items], nextCursor: null);
    }
}
