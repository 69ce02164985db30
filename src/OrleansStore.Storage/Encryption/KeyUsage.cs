namespace OrleansStore.Storage.Encryption;

/// <summary>The result of a scan: how much data each key encrypts.</summary>
/// <param name="MasterKeyId">The id of the master key that encrypts the keyring.</param>
/// <param name="CurrentKeyId">The id of the key for new data.</param>
/// <param name="AllowsPlaintext">Whether storage still accepts plaintext.</param>
/// <param name="PlaintextBytes">The stored bytes that are not encrypted.</param>
/// <param name="Keys">The data keys, oldest first.</param>
internal sealed record KeyUsage(string MasterKeyId, uint CurrentKeyId, bool AllowsPlaintext, long PlaintextBytes, IReadOnlyList<DataKeyUsage> Keys)
{
    /// <summary>The bytes that remain to be rewritten.</summary>
    public long PendingBytes => PlaintextBytes + Keys.Where(key => key.Id != CurrentKeyId).Sum(key => key.Bytes);

    /// <summary>Whether the current key is the only one, and storage refuses plaintext.</summary>
    public bool IsComplete => !AllowsPlaintext && Keys.Count == 1;
}
