namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>The engine that the servers of a temporary store run.</summary>
public enum ServerEngine
{
    /// <summary>Each datacenter is an Orleans cluster of one silo. This is the server's default.</summary>
    Orleans = 1,

    /// <summary>The datacenters connect to each other with plain sockets.</summary>
    Embedded = 2,
}
