namespace OrleansStore.Cli.Endpoints;

/// <summary>The state that a probe found an endpoint in.</summary>
internal enum EndpointState
{
    /// <summary>The endpoint is ready for requests.</summary>
    Ready = 1,

    /// <summary>The endpoint reports that it is not ready.</summary>
    NotReady = 2,

    /// <summary>The response does not come from a store.</summary>
    Foreign = 3,

    /// <summary>The endpoint does not respond.</summary>
    Unreachable = 4,
}
