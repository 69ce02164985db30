namespace OrleansStore.Cli.Status;

/// <summary>A link to a peer in the status of one datacenter.</summary>
/// <param name="Peer">The name of the peer.</param>
/// <param name="State"><c>up</c>, <c>down</c> or <c>refused</c>.</param>
/// <param name="Reason">The reason why the link is not up, or null if it is up.</param>
/// <param name="RoundTripMs">The round-trip time, or null if it was not measured.</param>
/// <param name="SkewMs">How far the peer's clock is ahead, or null if that was not measured.</param>
/// <param name="QueuedBytes">The number of bytes waiting to be sent.</param>
internal sealed record LinkView(string Peer, string State, string? Reason, double? RoundTripMs, double? SkewMs, long QueuedBytes);
