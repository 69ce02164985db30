namespace OrleansStore.Contract;

/// <summary>The encryption at rest of the silo that answers. Every data folder or database has its own keys.</summary>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="State">
/// <c>off</c>; <c>starting</c>; <c>encrypting</c> while plaintext may remain; <c>rotating</c> while older data keys remain; or <c>encrypted</c>.
/// </param>
/// <param name="Keys">The data keys, oldest first. The last one encrypts new data.</param>
/// <param name="MasterKey">The fingerprint of the master key that wraps the data keys.</param>
/// <param name="PlaintextBytes">The stored bytes that are not encrypted.</param>
/// <param name="NextRotation">When the next data key is added automatically.</param>
/// <param name="Problem">The error that currently stops the background work of encryption.</param>
/// <param name="PlaintextBlocks">The copies of blocks that are not encrypted.</param>
internal sealed record EncryptionAnswer(
    string Datacenter, string State, IReadOnlyList<DataKeyEntry> Keys, string? MasterKey = null, long? PlaintextBytes = null,
    WallTime? NextRotation = null, string? Problem = null, long? PlaintextBlocks = null)
{
    public const string Off = "off";
    public const string Starting = "starting";
    public const string Encrypting = "encrypting";
    public const string Rotating = "rotating";
    public const string Encrypted = "encrypted";
}

/// <summary>A data key.</summary>
/// <param name="Id">Its number. Later keys have higher numbers.</param>
/// <param name="Created">When it was added.</param>
/// <param name="Bytes">The stored bytes that it encrypts.</param>
internal sealed record DataKeyEntry(uint Id, WallTime Created, long Bytes);
