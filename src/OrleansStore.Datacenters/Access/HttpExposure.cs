namespace OrleansStore.Datacenters.Access;

/// <summary>Describes who can reach the HTTP API of a datacenter, and whether tokens are safe on their way to it.</summary>
public enum HttpExposure
{
    /// <summary>There is no HTTP API, or only this machine can reach it.</summary>
    Loopback = 0,

    /// <summary>Other machines can reach it over TLS, which may end at a proxy.</summary>
    Encrypted = 1,

    /// <summary>Other machines can reach it without TLS. Access control cannot be turned on.</summary>
    PlainText = 2,
}
