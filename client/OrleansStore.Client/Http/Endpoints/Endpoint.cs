namespace OrleansStore.Client.Http.Endpoints;

/// <summary>One datacenter's address.</summary>
/// <param name="index">Its index in its <see cref="EndpointList"/>, from 0.</param>
/// <param name="address">Scheme and authority.</param>
/// <param name="health">Its health state.</param>
internal sealed class Endpoint(int index, Uri address, EndpointHealth health)
{
    // Targets are sent exactly as composed. They contain keys byte by byte, which normalization must not change.
    private const string Version = "/v1";
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    // The keyspace path that replaces the version at the start of every target; empty for the default keyspace.
    private string _prefix = string.Empty;

    public int Index { get; } = index;

    /// <summary>The scheme and authority without a trailing slash. Every request address starts with it.</summary>
    public string Origin { get; } = address.GetLeftPart(UriPartial.Authority);

    public EndpointHealth Health { get; } = health;

    /// <summary>Scheme, host and port.</summary>
    public Uri Location => address;

    /// <summary>The address of a target.</summary>
    /// <param name="target">Path and query, beginning with a slash, as they are to be sent.</param>
    public Uri Address(string target) =>
        new(_prefix.Length == 0 ? string.Concat(Origin, target) : string.Concat(Origin, _prefix, target.AsSpan(Version.Length)), Verbatim);

    /// <summary>The same endpoint for requests in a keyspace.</summary>
    /// <param name="keyspace">Its name; null for the default one.</param>
    public Endpoint In(string? keyspace) => keyspace is null ? this : new Endpoint(Index, address, Health) { _prefix = $"{Version}/keyspaces/{keyspace}" };
}
