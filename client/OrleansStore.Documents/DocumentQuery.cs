using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansStore.Client;
using OrleansStore.Documents.Declarations;
using OrleansStore.Indexes;

namespace OrleansStore.Documents;

/// <summary>A query of one index: equal values for its leading members, and then a range or a prefix for the next. Immutable.</summary>
/// <remarks>
/// A result is no snapshot. Each document matches when it is read, and one that stays unchanged appears exactly once. A value of the wrong kind
/// throws an <see cref="ArgumentException"/>, and running a query of an index that is not ready throws an <see cref="IndexNotReadyException"/>.
/// A query throws an <see cref="InvalidOperationException"/> if its result could be wrong until <see cref="DocumentCollection{T}.MigrateAsync"/> has run.
/// </remarks>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class DocumentQuery<T>
    where T : class
{
    private const int StreamBatchSize = 100;

    private readonly DocumentCollection<T> _collection;
    private readonly QueryTerms _terms;

    internal DocumentQuery(DocumentCollection<T> collection, QueryTerms terms) => (_collection, _terms) = (collection, terms);

    /// <summary>Requires the next members to have these values. Null also matches a missing member and an empty array.</summary>
    public DocumentQuery<T> Equal(object? value, params object?[]? more) =>
        new(_collection, (more ?? [null]).Aggregate(_terms.Equal(value), static (terms, next) => terms.Equal(next)));

    /// <summary>Requires the next member to have one of up to 32 values. The results are sorted by the following members.</summary>
    /// <param name="values">The values, or one list of them. If there are none, no document matches.</param>
    public DocumentQuery<T> AnyOf(params object?[]? values) => new(_collection, _terms.AnyOf(values ?? [null]));

    /// <summary>Requires the next member to differ from a value. A null member differs from every other value, and in an array all elements must.</summary>
    public DocumentQuery<T> NotEqual(object? value) => new(_collection, _terms.NoneOf([value]));

    /// <summary>Requires the next member to have none of up to 32 values. The store tests each document that the index finds.</summary>
    /// <param name="values">The values, or one list of them.</param>
    public DocumentQuery<T> NoneOf(params object?[]? values) => new(_collection, _terms.NoneOf(values ?? [null]));

    /// <summary>Requires the next member to be above a value.</summary>
    public DocumentQuery<T> GreaterThan(object value) => new(_collection, _terms.Above(value, isInclusive: false));

    /// <summary>Requires the next member to be at or above a value.</summary>
    public DocumentQuery<T> AtLeast(object value) => new(_collection, _terms.Above(value, isInclusive: true));

    /// <summary>Requires the next member to be below a value, and not null.</summary>
    public DocumentQuery<T> LessThan(object value) => new(_collection, _terms.Below(value, isInclusive: false));

    /// <summary>Requires the next member to be at or below a value, and not null.</summary>
    public DocumentQuery<T> AtMost(object value) => new(_collection, _terms.Below(value, isInclusive: true));

    /// <summary>Requires the next member to be a text that begins with a prefix.</summary>
    public DocumentQuery<T> StartsWith(string prefix) => new(_collection, _terms.StartsWith(prefix ?? throw new ArgumentNullException(nameof(prefix))));

    /// <summary>Requires any member to have a value. The store tests each document that the index finds. For an array, one element must match.</summary>
    /// <param name="member">The path of the member, as in <see cref="IndexBuilder{T}.Index"/>.</param>
    /// <param name="equal">The value. Null also matches an empty array.</param>
    public DocumentQuery<T> Where(Expression<Func<T, object?>> member, object? equal) => Where(member, anyOf: [equal]);

    /// <summary>Requires any member to meet all given conditions, of which there must be one. A query has at most eight filters.</summary>
    /// <param name="member">The path of the member, as in <see cref="IndexBuilder{T}.Index"/>. For an array, one element must meet them.</param>
    /// <param name="greaterThan">A value that the member is above.</param>
    /// <param name="atLeast">A value that the member is at or above.</param>
    /// <param name="lessThan">A value that the member is below.</param>
    /// <param name="atMost">A value that the member is at or below.</param>
    /// <param name="startsWith">A text with which the member begins.</param>
    /// <param name="anyOf">Up to 32 values, of which the member has one.</param>
    /// <param name="ignoreCase">Whether texts that differ only in case are equal.</param>
    public DocumentQuery<T> Where(
        Expression<Func<T, object?>> member, object? greaterThan = null, object? atLeast = null, object? lessThan = null, object? atMost = null,
        string? startsWith = null, IEnumerable<object?>? anyOf = null, bool ignoreCase = false)
    {
        ArgumentNullException.ThrowIfNull(member);
        if ((greaterThan ?? atLeast ?? lessThan ?? atMost ?? startsWith ?? (object?)anyOf) is null)
        {
            throw new ArgumentException($"The filter on '{member}' has no condition.", nameof(member));
        }

        var declared = DeclaredMember.Of(member, _collection.Codec.TypeInfo);
        var condition = new ValueCondition
        {
            AnyOf = anyOf is null ? default : QueryTerms.Alternatives(declared, anyOf),
            GreaterThan = Bound(greaterThan),
            AtLeast = Bound(atLeast),
            LessThan = Bound(lessThan),
            AtMost = Bound(atMost),
            StartsWith = QueryTerms.PrefixOf(declared, startsWith),
        };
        return new(_collection, _terms.Where(new(declared.Member with { IgnoresCase = declared.Member.IgnoresCase || ignoreCase }, condition)));

        JsonElement? Bound(object? value) => value is null ? null : declared.Encode(value);
    }

    /// <summary>Requires any member to have none of up to 32 values. In an array, no element may have one.</summary>
    /// <param name="member">The path of the member, as in <see cref="IndexBuilder{T}.Index"/>.</param>
    /// <param name="values">The values, or one list of them.</param>
    public DocumentQuery<T> WhereNot(Expression<Func<T, object?>> member, params object?[]? values)
    {
        ArgumentNullException.ThrowIfNull(member);
        var declared = DeclaredMember.Of(member, _collection.Codec.TypeInfo);
        var excluded = QueryTerms.Alternatives(declared, QueryTerms.Flatten(declared, values ?? [null]));
        return new(_collection, _terms.Where(new(declared.Member, new() { NoneOf = excluded })));
    }

    /// <summary>Reads with the consistency, position and timeout of a read of records. <see cref="ReadOptions.Eventual"/> needs no majority.</summary>
    /// <exception cref="ArgumentException">The options name a revision.</exception>
    public DocumentQuery<T> With(ReadOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.Revision is null
            ? new(_collection, _terms with { Options = options })
            : throw new ArgumentException("An index has no history, so a query cannot read at a revision.", nameof(options));
    }

    /// <summary>Returns the highest values first.</summary>
    public DocumentQuery<T> Descending() => new(_collection, _terms with { Query = _terms.Query with { IsDescending = true } });

    /// <summary>Reads one page.</summary>
    /// <param name="limit">The number of documents in the page, from 1 to 1,000.</param>
    /// <param name="cursor">The cursor from the previous page; null or empty for the first. Even a forged one cannot leave the query.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The limit is out of range, or the cursor is from another index, value or direction.</exception>
    public async ValueTask<StorePage<StoreItem<T>>> PageAsync(int limit, string? cursor = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ScanRequest.MaxLimit);

        // The store ends a page early if it is large, or if filters reject many documents.
        List<StoreRecord> records = [];
        do
        {
            (var found, cursor) = await RunAsync(limit - records.Count, string.IsNullOrEmpty(cursor) ? null : cursor, cancellationToken).ConfigureAwait(false);
            records.AddRange(found);
        }
        while (cursor is not null && records.Count < limit);
        return _collection.ToPage(records, _collection.Codec.Read, cursor);
    }

    /// <summary>Reads all matches. They are fetched as the caller enumerates.</summary>
    public IAsyncEnumerable<StoreItem<T>> ScanAsync(CancellationToken cancellationToken = default) => ReadAsync(StreamBatchSize, cancellationToken);

    /// <summary>Reads all matches into memory.</summary>
    public ValueTask<List<StoreItem<T>>> ToListAsync(CancellationToken cancellationToken = default) =>
        ScanAsync(cancellationToken).ToListAsync(cancellationToken);

    /// <summary>Reads the first match; null if there is none.</summary>
    public ValueTask<StoreItem<T>?> FirstOrDefaultAsync(CancellationToken cancellationToken = default) =>
        ReadAsync(batchSize: 1, cancellationToken).FirstOrDefaultAsync(cancellationToken);

    /// <summary>Counts the matches. With a filter or an array, the store reads the documents, which must end within the client's timeout.</summary>
    public async ValueTask<long> CountAsync(CancellationToken cancellationToken = default) => _terms.IsEmpty
        ? 0
        : (await _collection.Stored.QueryAsync(_terms.Query with { Counts = true }, _terms.Options, cancellationToken).ConfigureAwait(false)).Count!.Value;

    private ValueTask<IndexPage> RunAsync(int limit, string? cursor, CancellationToken cancellationToken) => _terms.IsEmpty
        ? new(new IndexPage([], Cursor: null))
        : _collection.Stored.QueryAsync(_terms.Query with { Limit = limit, Cursor = cursor }, _terms.Options, cancellationToken);

    private async IAsyncEnumerable<StoreItem<T>> ReadAsync(int batchSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? cursor = null;
        do
        {
            (var records, cursor) = await RunAsync(batchSize, cursor, cancellationToken).ConfigureAwait(false);
            foreach (var record in records)
            {
                if (_collection.ReadListed(record, _collection.Codec.Read, nextCursor: null) is { } item)
                {
                    yield return item;
                }
            }
        }
        while (cursor is not null);
    }
}
