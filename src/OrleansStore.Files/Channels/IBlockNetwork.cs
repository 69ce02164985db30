namespace OrleansStore.Files.Channels;

/// <summary>The connections that the engine offers for blocks. Safe for concurrent use.</summary>
internal interface IBlockNetwork
{
    /// <summary>Lists the neighbors that are believed to be running and that know files.</summary>
    IReadOnlyList<Neighbor> ListNeighbors();

    /// <summary>Returns whether a silo is this one, or its link is up and it knows files. Another process on the same database may hold that link.</summary>
    bool IsUp(SiloId silo);

    /// <summary>Returns the round trip to a silo: zero for this one, and one second if it is unknown.</summary>
    TimeSpan RoundTripTo(SiloId silo);

    /// <summary>Opens a connection, which the caller owns.</summary>
    /// <exception cref="IOException">The neighbor did not accept it in time.</exception>
    Task<IBlockConnection> ConnectAsync(Neighbor neighbor, CancellationToken cancellationToken);
}
