namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>The value of <c>--from</c>: <c>etcd://HOST:PORT,HOST:PORT</c> or <c>consul://HOST:PORT</c>, with <c>+https</c> in the scheme for TLS.</summary>
/// <param name="System"><see cref="Etcd"/> or <see cref="Consul"/>. It is also the name of the default target keyspace.</param>
/// <param name="Members">The HTTP addresses; at least one.</param>
internal sealed record SourceAddress(string System, IReadOnlyList<Uri> Members)
{
    public const string Etcd = "etcd";
    public const string Consul = "consul";

    public bool UsesTls => Members[0].Scheme == Uri.UriSchemeHttps;

    private bool NamesTransport { get; init; }

    /// <summary>Returns a credential, unless it would leave the machine unencrypted without the user's choice.</summary>
    /// <exception cref="UsageException">It would.</exception>
    public T? Guard<T>(T? credential)
        where T : class => credential is null || NamesTransport || Members.All(static member => member.IsLoopback)
        ? credential
        : throw new UsageException(
            $"The credential of the source would cross the network unencrypted. Begin --from with {System}+https://, or with {System}+http:// to allow that.");

    /// <exception cref="UsageException">The text is not such an address. The message does not repeat it, because it may contain a password.</exception>
    public static SourceAddress Parse(string text)
    {
        var parts = text.Split("://", 2);
        var (system, scheme, port) = parts[0] switch
        {
            Etcd or $"{Etcd}+http" => (Etcd, "http", 2379),
            $"{Etcd}+https" => (Etcd, "https", 2379),
            Consul or $"{Consul}+http" => (Consul, "http", 8500),
            $"{Consul}+https" => (Consul, "https", 8501),
            _ => throw new UsageException("--from must begin with etcd://, etcd+https://, consul:// or consul+https://."),
        };
        return new(system, [.. (parts is [_, var hosts] ? hosts : "").Split(',', StringSplitOptions.TrimEntries).Select(ParseMember)])
        {
            NamesTransport = parts[0] != system,
        };

        Uri ParseMember(string member)
        {
            if (member.Contains('@', StringComparison.Ordinal))
            {
                throw new UsageException("--from cannot contain a login. Use --from-user for etcd, or --from-token for Consul.");
            }

            // The scheme of the source has no default port, so a port of -1 means that none was given.
            return Uri.TryCreate($"{system}://{member}", UriKind.Absolute, out var address)
                && address is { PathAndQuery: "/" or "", Fragment: "", Port: not 0 }
                && address.HostNameType is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6
                ? new UriBuilder(scheme, address.Host, address.Port < 0 ? port : address.Port).Uri
                : throw new UsageException($"--from must list hosts with optional ports, such as {system}://10.0.0.1:{port},10.0.0.2. Use --prefix for keys.");
        }
    }
}
