using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>The encryption at rest of one datacenter.</summary>
/// <param name="Datacenter">The name of the datacenter.</param>
/// <param name="State">How far its data is encrypted.</param>
internal sealed record EncryptionStatus(string Datacenter, EncryptionState State)
{
    /// <summary>The fingerprint of the master key that wraps the data keys. It reveals nothing about the key.</summary>
    public string? MasterKey { get; init; }

    /// <summary>The data keys, oldest first. The last one encrypts new data.</summary>
    public ImmutableArray<DataKeyStatus> Keys { get; init; } = [];

    /// <summary>The stored bytes that are not encrypted. Null while encryption is off or starting.</summary>
    public long? PlaintextBytes { get; init; }

    /// <summary>The copies of blocks among those bytes.</summary>
    public long? PlaintextBlocks { get; init; }

    /// <summary>When the next data key is added automatically.</summary>
    public DateTimeOffset? NextRotation { get; init; }

    /// <summary>The error that currently stops the background work of encryption, or null.</summary>
    public string? Problem { get; init; }
}

/// <summary>A data key.</summary>
/// <param name="Id">Its number. Later keys have higher numbers.</param>
/// <param name="Created">When it was added.</param>
/// <param name="Bytes">The stored bytes that it encrypts.</param>
internal sealed record DataKeyStatus(uint Id, DateTimeOffset Created, long Bytes);

/// <summary>How far the data of a datacenter is encrypted.</summary>
internal enum EncryptionState
{
    /// <summary>The datacenter has no master key.</summary>
    Off = 1,

    /// <summary>The datacenter has a master key, but has not opened its storage yet.</summary>
    Starting = 2,

    /// <summary>New data is encrypted. Older data may still be in plaintext.</summary>
    Encrypting = 3,

    /// <summary>All data is encrypted, and older data keys are still needed.</summary>
    Rotating = 4,

    /// <summary>All data is encrypted with the only data key.</summary>
    Encrypted = 5,
}
