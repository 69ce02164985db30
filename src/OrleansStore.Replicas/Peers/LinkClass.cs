namespace OrleansStore.Service.Peers;

/// <summary>The kinds of connection of a datacenter pair. The values are part of the wire format: append only, and 0 is never valid.</summary>
public enum LinkClass : byte
{
    /// <summary>Votes, heartbeats, acknowledgements, forwarded requests and their answers: small, and never behind anything large.</summary>
    Control = 1,

    /// <summary>Log entries and snapshot chunks.</summary>
    Bulk = 2,

    /// <summary>The blocks of files. Such a connection is opened on demand, and carries no payloads of <see cref="IPeerLinks"/>.</summary>
    Blocks = 3,
}
