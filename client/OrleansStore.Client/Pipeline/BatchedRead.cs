namespace OrleansStore.Client.Pipeline;

/// <summary>The result of one key in a batch of reads.</summary>
/// <param name="IsRead">False if the key must be read on its own, which then also reports any error.</param>
/// <param name="Item">The record; null if there is none.</param>
internal readonly record struct BatchedRead(bool IsRead, StoreItem? Item);
