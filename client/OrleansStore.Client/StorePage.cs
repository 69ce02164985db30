using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>One page of a scan.</summary>
/// <typeparam name="TItem">The type of the records.</typeparam>
/// <param name="items">The records.</param>
/// <param name="nextCursor">The cursor of the next page, or null.</param>
public sealed class StorePage<TItem>(ImmutableArray<TItem> items, string? nextCursor)
{
    /// <summary>The records, in the order of the scan. Only the last page has fewer than the limit.</summary>
    public ImmutableArray<TItem> Items => items;

    /// <summary>The cursor of the next page; null on the last. It needs no escaping in a URL, never expires, and reveals the last key of this page.</summary>
    public string? NextCursor => nextCursor;
}
