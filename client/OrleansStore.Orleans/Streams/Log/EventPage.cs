namespace OrleansStore.Orleans.Streams.Log;

/// <summary>Consecutive events of a queue.</summary>
/// <param name="Events">The events, in order.</param>
/// <param name="Expired">The events up to this number have been deleted, so the page may lack them.</param>
/// <param name="IsLast">Whether the page reaches the end of the queue.</param>
internal sealed record EventPage(List<StoredEvent> Events, long Expired, bool IsLast);
