namespace OrleansStore.Service.Availability;

/// <summary>Whether a datacenter has caught up with the writes that it missed.</summary>
/// <param name="IsDone">
/// Whether it has caught up once since it last regained a majority. Writes that it misses later, because a single peer was unreachable, are replicated in the
/// background.
/// </param>
/// <param name="Missing">The number of buckets that are behind; also 0 while that number is unknown.</param>
public sealed record CatchUpState(bool IsDone, int Missing);
