using System.Runtime.CompilerServices;

namespace OrleansStore.Client.Pipeline;

/// <summary>Turns a paged listing into a stream.</summary>
internal static class Pages
{
    /// <param name="readPage">Reads the page at a cursor, which is null for the first page. It returns the next cursor, which is null after the last.</param>
    /// <param name="keepsContext">Whether every page is requested on the caller's scheduler.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <param name="limit">The maximum number of items, at least 1; null for all.</param>
    public static async IAsyncEnumerable<TItem> ReadAsync<TCursor, TItem>(
        Func<TCursor?, CancellationToken, ValueTask<(IReadOnlyList<TItem> Items, TCursor? Next)>> readPage,
        bool keepsContext,
        [EnumeratorCancellation] CancellationToken cancellationToken,
        int? limit = null)
    {
        TCursor? cursor = default;
        do
        {
            (var items, cursor) = await readPage(cursor, cancellationToken).ConfigureAwait(keepsContext);
            foreach (var item in items)
            {
                yield return item;
                if (--limit == 0)
                {
                    yield break;
                }
            }
        }
        while (cursor is not null);
    }
}
