namespace OrleansStore.Files.Channels;

/// <summary>A process to which this one can open a connection for blocks.</summary>
/// <param name="Peer">The number of its silo.</param>
/// <param name="Silo">The name of a silo that shares the database and the number of this one, or null for the process at the other end of a link.</param>
internal readonly record struct Neighbor(SiloId Peer, string? Silo)
{
    public bool IsSilo => Silo is not null;
}
