using System.Runtime.CompilerServices;
using OrleansStore.Client;
using OrleansStore.Documents.Indexes;
using OrleansStore.Documents.Maintenance;

namespace OrleansStore.Documents;

/// <summary>A query of one index: equal values for its leading members, and then a range or a prefix for the next. Immutable.</summary>
/// <remarks>
/// A result is no snapshot. Each document matches when it is read, and one that stays unchanged appears exactly once. A value of the wrong kind or length
/// throws an <see cref="ArgumentException"/>, and running a query of an index that is not ready throws an <see cref="IndexNotReadyException"/>.
/// </remarks>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class DocumentQuery<T>
    where T : class
{
    private const int StreamBatchSize = 100;

    private readonly DocumentCollection<T> _collection;
    private readonly QueryRange _range;

    internal DocumentQuery(DocumentCollection<T> collection, QueryRange range) => (_collection, _range) = (collection, range);

    private IndexReader Reader => new(_collection.Stored, _range, _collection.StartBuild);

    /// <summary>Requires the next members to have these values. Null also matches a missing member and an empty array.</summary>
    public DocumentQuery<T> Equal(object? value, params object?[]? more) =>
        new(_collection, (more ?? [null]).Aggregate(_range.Equal(value), static (range, next) => range.Equal(next)));

    /// <summary>Requires the next member to be above a value.</summary>
    public DocumentQuery<T> GreaterThan(object value) => new(_collection, _range.Above(value, isInclusive: false));

    /// <summary>Requires the next member to be at or above a value.</summary>
    public DocumentQuery<T> AtLeast(object value) => new(_collection, _range.Above(value, isInclusive: true));

    /// <summary>Requires the next member to be below a value, and not null.</summary>
    public DocumentQuery<T> LessThan(object value) => new(_collection, _range.Below(value, isInclusive: false));

    /// <summary>Requires the next member to be at or below a value, and not null.</summary>
    public DocumentQuery<T> AtMost(object value) => new(_collection, _range.Below(value, isInclusive: true));

    /// <summary>Requires the next member to be a text that begins with a prefix.</summary>
    public DocumentQuery<T> StartsWith(string prefix) => new(_collection, _range.StartsWith(prefix ?? throw new ArgumentNullException(nameof(prefix))));

    /// <summary>Returns the highest values first.</summary>
    public DocumentQuery<T> Descending() => new(_collection, _range with { IsDescending = true });

    /// <summary>Reads one page.</summary>
    /// <param name="limit">The number of documents in the page, from 1 to 1,000.</param>
    /// <param name="cursor">The cursor from the previous page; null or empty for the first. Even a forged one cannot leave the query.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The limit is out of range, or the cursor is from another query.</exception>
    public async ValueTask<StorePage<StoreItem<T>>> PageAsync(int limit, string? cursor = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ScanRequest.MaxLimit);
        var index = await Reader.OpenAsync(cancellationToken).ConfigureAwait(false);
        var prefix = index.PrefixIn(_collection.Stored.Keys);
        var after = string.IsNullOrEmpty(cursor) ? (StoreKey?)null : _range.ReadCursor(prefix, cursor);

        // One more document shows whether there is a next page.
        var found = await Reader.ReadAsync(index, after, limit + 1, cancellationToken).Take(limit + 1).ToListAsync(cancellationToken).ConfigureAwait(false);
        return new(
            [.. found.Take(limit).Select(each => _collection.Read(each.Document))], found.Count > limit ? _range.ToCursor(prefix, found[^2].Entry) : null);
    }

    /// <summary>Reads all matches. They are fetched as the caller enumerates.</summary>
    public IAsyncEnumerable<StoreItem<T>> ScanAsync(CancellationToken cancellationToken = default) => ReadAsync(StreamBatchSize, cancellationToken);

    /// <summary>Reads all matches into memory.</summary>
    public ValueTask<List<StoreItem<T>>> ToListAsync(CancellationToken cancellationToken = default) =>
        ScanAsync(cancellationToken).ToListAsync(cancellationToken);

    /// <summary>Reads the first match; null if there is none.</summary>
    public ValueTask<StoreItem<T>?> FirstOrDefaultAsync(CancellationToken cancellationToken = default) =>
        ReadAsync(batchSize: 2, cancellationToken).FirstOrDefaultAsync(cancellationToken);

    /// <summary>Counts the matches. The store counts the entries, unless the index has an array; then the documents are read.</summary>
    public ValueTask<long> CountAsync(CancellationToken cancellationToken = default) => Reader.CountAsync(cancellationToken);

    private async IAsyncEnumerable<StoreItem<T>> ReadAsync(int batchSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var index = await Reader.OpenAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var (_, document) in Reader.ReadAsync(index, after: null, batchSize, cancellationToken).ConfigureAwait(false))
        {
            yield return _collection.Read(document);
        }
    }
}
