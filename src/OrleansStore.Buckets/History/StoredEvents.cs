using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>The older part of a history, which is in tables.</summary>
/// <param name="Tables">The tables; null if there are none.</param>
/// <param name="Count">The number of their events that are not compacted.</param>
/// <param name="Last">The last revision that they cover.</param>
internal readonly record struct StoredEvents(ITableSet? Tables, int Count, Revision Last);
