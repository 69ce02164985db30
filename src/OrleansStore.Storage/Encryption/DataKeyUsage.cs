namespace OrleansStore.Storage.Encryption;

/// <summary>A data key and the amount of data that it encrypts.</summary>
/// <param name="Id">The id of the key.</param>
/// <param name="CreatedAt">The time at which it was added.</param>
/// <param name="Bytes">The stored bytes, including dead and unfinished data.</param>
internal sealed record DataKeyUsage(uint Id, DateTimeOffset CreatedAt, long Bytes);
