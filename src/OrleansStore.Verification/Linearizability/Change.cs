namespace OrleansStore.Verification.Linearizability;

/// <summary>A put or delete, with its key and content as numbers.</summary>
/// <param name="Key">The key's number in its component.</param>
/// <param name="Content">The number of the content put; 0 for a delete.</param>
/// <param name="Existed">Whether the response reports that the record existed before; null if it does not say.</param>
internal readonly record struct Change(int Key, int Content, bool? Existed);
