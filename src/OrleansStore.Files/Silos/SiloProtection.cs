using OrleansStore.Service.Status;

namespace OrleansStore.Files.Silos;

/// <summary>The protection, release and memory of one process. All processes of a store should agree on them.</summary>
/// <param name="Encryption">The state of its encryption at rest.</param>
/// <param name="Access">The mode that it obeys.</param>
/// <param name="Release">The version of its program.</param>
internal sealed record SiloProtection(EncryptionState Encryption, AccessMode Access, string Release)
{
    /// <summary>Whether it has a key for backups; null if it has no backup target.</summary>
    public bool? EncryptsBackups { get; init; }

    /// <summary>Whether it serves its clients over TLS.</summary>
    public bool Tls { get; init; }

    public bool RequiresClientCertificate { get; init; }

    /// <summary>The earliest expiry of its certificates and authorities; null if it has none.</summary>
    public DateTimeOffset? CertificateExpiry { get; init; }

    public long MemoryUsedBytes { get; init; }

    /// <summary>The memory that it may use; null if that has not been measured.</summary>
    public long? MemoryLimitBytes { get; init; }
}
