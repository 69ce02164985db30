namespace OrleansStore.Discovery.Model;

/// <summary>The source of a check's status. The values are stored, so they never change.</summary>
internal enum CheckKind
{
    /// <summary>Only a caller sets the status, and it never expires.</summary>
    External = 1,

    /// <summary>A caller sets the status. The check turns critical if the caller does not repeat that within the time to live.</summary>
    Ttl = 2,

    /// <summary>The store requests a URL. Status 2xx passes, 429 warns, and everything else is critical.</summary>
    Http = 3,

    /// <summary>The store opens a connection.</summary>
    Tcp = 4,

    /// <summary>The check is critical, and exists while its node or instance is in maintenance mode.</summary>
    Maintenance = 5,

    /// <summary>The store calls the standard health service of gRPC. Only <c>SERVING</c> passes.</summary>
    Grpc = 6,

    /// <summary>The check follows the status of another instance or node.</summary>
    Alias = 7,
}
