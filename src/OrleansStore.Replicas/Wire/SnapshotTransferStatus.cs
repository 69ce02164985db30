namespace OrleansStore.Service.Wire;

/// <summary>The status of a snapshot transfer at its receiver. The values are part of the wire format: append only, and 0 is never valid.</summary>
public enum SnapshotTransferStatus : byte
{
    /// <summary>The offer or a chunk was accepted. The sender continues at the next offset.</summary>
    Accepted = 1,

    /// <summary>The receiver has a newer state, is busy, or does not know the transfer. The sender ends the transfer.</summary>
    Refused = 2,

    /// <summary>The whole snapshot is received, verified and durable.</summary>
    Complete = 3,

    /// <summary>The data was damaged or could not be stored, and was discarded. The sender ends the transfer.</summary>
    Failed = 4,
}
