namespace OrleansStore.Http;

/// <summary>The credential or right that a caller needs before its request is parsed. The pipeline then checks the request itself.</summary>
internal enum RouteEntry
{
    /// <summary>In mode <see cref="AccessMode.On"/>, a valid credential, unless the anonymous user has rights.</summary>
    Store = 1,

    /// <summary>Nothing. Credentials are not looked at, so the route never waits for the table of users or for an issuer.</summary>
    Open = 2,

    /// <summary>Nothing, but the response depends on the caller.</summary>
    Optional = 3,

    /// <summary>In every mode, a valid credential or none.</summary>
    Accepted = 4,

    /// <summary>In every mode, a valid credential.</summary>
    Authenticated = 5,

    /// <summary>In every mode, a valid credential with the right <c>admin</c>.</summary>
    Administrator = 6,

    /// <summary>In mode <see cref="AccessMode.On"/>, the right <c>monitor</c>. It is for routes that make no request to the store.</summary>
    Monitor = 7,
}
