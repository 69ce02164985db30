namespace OrleansStore.Service.Requests;

/// <summary>A page of locks or leases. It may be short, or empty, and still have a next position.</summary>
/// <param name="Status"><see cref="ReadStatus.Found"/>, or why the page could not be read.</param>
/// <param name="Items">The locks or leases.</param>
/// <param name="Next">The position of the next page; null at the end.</param>
/// <param name="RetryAfter">When to try again after a failure, if that is known.</param>
internal sealed record CoordinationPage<T>(ReadStatus Status, IReadOnlyList<T> Items, byte[]? Next = null, TimeSpan? RetryAfter = null)
{
    /// <summary>The revision of the bucket. Set only for a page of leases in a keyspace with one bucket.</summary>
    public Revision Revision { get; init; }
}
