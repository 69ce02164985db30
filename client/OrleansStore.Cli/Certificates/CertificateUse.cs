namespace OrleansStore.Cli.Certificates;

/// <summary>The sides of a connection that may present a certificate.</summary>
internal enum CertificateUse
{
    Server = 1,
    Client = 2,

    /// <summary>Both sides, because each datacenter dials and accepts.</summary>
    Peer = 3,
}
