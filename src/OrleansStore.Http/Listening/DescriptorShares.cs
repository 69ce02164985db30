namespace OrleansStore.Http.Listening;

/// <summary>Divides the file descriptors of a process between its connections and the store.</summary>
/// <param name="Limit">The file descriptor limit of the process.</param>
internal readonly record struct DescriptorShares(int Limit)
{
    // Reserved for the segments, snapshots and links that are opened after startup.
    private const int LeastReserved = 48;

    public int HttpConnections => 5 * Eighth;

    public int GatewayConnections => Eighth;

    /// <summary>The highest descriptor that an HTTP connection may keep, whatever else is open.</summary>
    public int HighestServed => Math.Max(Limit - Math.Max(Eighth, LeastReserved), 1);

    /// <summary>Above this descriptor, most HTTP connections are closed as soon as they are accepted.</summary>
    public int HighestAccepted => HighestServed + ((Limit - HighestServed) / 4);

    private int Eighth => Math.Max(Limit / 8, 1);
}
