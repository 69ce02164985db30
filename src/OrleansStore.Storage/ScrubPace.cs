namespace OrleansStore.Storage;

/// <summary>Counts the bytes that a scrub has just read, and delays it to keep its rate.</summary>
/// <exception cref="OperationCanceledException">The scrub must stop.</exception>
internal delegate ValueTask ScrubPace(long bytes);
