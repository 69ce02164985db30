namespace OrleansStore.Storage.Encryption;

/// <summary>A key that encrypts log entries and snapshots.</summary>
/// <param name="Id">Counts the keys of a keyring from 1.</param>
/// <param name="CreatedAt">The time at which it was added.</param>
/// <param name="Secret">Its bytes.</param>
internal sealed record DataKey(uint Id, DateTimeOffset CreatedAt, SecretKey Secret)
{
    /// <summary>The id under which plaintext is counted, as if it had the oldest key.</summary>
    public const uint PlaintextId = 0;
}
