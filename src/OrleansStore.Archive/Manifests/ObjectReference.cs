namespace OrleansStore.Archive.Manifests;

/// <summary>Names a chunk or a blob in a target, and describes its content. An object is never changed after it was written.</summary>
/// <param name="Run">The run that wrote it.</param>
/// <param name="Number">Its number in that run.</param>
/// <param name="Hash">The SHA-256 of its plain bytes in hexadecimal, or their HMAC in an encrypted backup.</param>
/// <param name="Bytes">The number of its plain bytes.</param>
/// <param name="StoredBytes">Its size in the target.</param>
/// <param name="Checksum">The CRC-32C of its stored bytes.</param>
internal sealed record ObjectReference(BackupId Run, long Number, string Hash, int Bytes, int StoredBytes, uint Checksum)
{
    /// <summary>The limit of <see cref="Bytes"/>, which is the size of a file's block.</summary>
    public const int MaxBytes = 8 * 1024 * 1024;

    public const int HashBytes = 32;

    /// <summary>Incompressible bytes grow by less than 1/128, and the envelope adds a few bytes.</summary>
    public const int MaxStoredBytes = MaxBytes + (MaxBytes / 128);

    public bool IsValid() => Number >= 0 && Hash.Length == 2 * HashBytes && Bytes is >= 0 and <= MaxBytes && StoredBytes is > 0 and <= MaxStoredBytes;
}
