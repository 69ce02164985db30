namespace OrleansStore.Service.Certificates;

/// <summary>Describes a certificate's purpose for logs and metrics.</summary>
/// <param name="Name">The word before "certificate" in messages.</param>
/// <param name="MeterName">The meter of the gauge.</param>
/// <param name="GaugeName">The gauge that shows the time until the certificate expires.</param>
/// <param name="CheckInterval">How often the files are read.</param>
internal sealed record CertificateUse(string Name, string MeterName, string GaugeName, TimeSpan CheckInterval)
{
    /// <summary>Whether the certificate is presented both as a client and as a server, to peers that trust the same authorities.</summary>
    public bool IsMutual { get; init; }
}
