namespace OrleansStore.Consensus;

/// <summary>
/// Specifies how to interpret the data of an <see cref="Entry"/>. The values are stored in logs and sent on the wire, so they are append-only; 0 is never
/// valid.
/// </summary>
public enum EntryType : byte
{
    /// <summary>A command for the state machine. An entry with empty data is a no-op.</summary>
    Normal = 1,

    /// <summary>An encoded <see cref="Membership.ConfigChange"/>.</summary>
    ConfigChange = 2,
}
