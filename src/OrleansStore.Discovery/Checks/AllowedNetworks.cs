using System.Net;
using System.Net.Sockets;
using OrleansStore.Client.Connections;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Discovery.Checks;

/// <summary>The networks that HTTP, TCP and gRPC checks may call. Every connection of a check is opened here.</summary>
/// <remarks>A check makes the store call an address, so no network is allowed unless the operator names it.</remarks>
internal sealed class AllowedNetworks(IReadOnlyList<IPNetwork> networks)
{
    private const string Advice = "The operator allows networks with --check-networks.";

    private readonly HostDialer _dialer = new(TimeProvider.System);

    /// <summary>Refuses a check that can never be run. A host name is checked at each connection, because its addresses may change.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>.</exception>
    public void Validate(HealthCheck check)
    {
        if (!check.IsProbed)
        {
            return;
        }

        if (networks.Count == 0)
        {
            throw RegistrationRules.Invalid($"HTTP, TCP and gRPC checks are off in this datacenter. {Advice} A TTL check needs no such setting.");
        }

        if (IPAddress.TryParse(RegistrationRules.TargetOf(check).IdnHost, out var address) && !Allows(Unmap(address)))
        {
            throw RegistrationRules.Invalid($"The check '{check.Id}' may not call {address}. {Advice}");
        }
    }

    /// <summary>Resolves a host, and connects to the first of its allowed addresses that accepts.</summary>
    /// <exception cref="IOException">The host has no allowed address.</exception>
    /// <exception cref="SocketException">The name does not resolve, or no connection succeeds.</exception>
    public async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        var resolved = IPAddress.TryParse(host, out var literal) ? [literal]
            : networks.Count == 0 ? []
            : await _dialer.ResolveAsync(host, cancellationToken);

        // The socket gets the addresses that were checked, never the name, which could resolve differently a second time.
        var allowed = resolved.Select(Unmap).Where(Allows).ToArray();
        return allowed.Length > 0
            ? await _dialer.ConnectAsync(allowed, port, Timeout.InfiniteTimeSpan, cancellationToken)
            : throw new IOException($"{host} is not in a network that checks may call. {Advice}");
    }

    private static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    // A connection to the unspecified address reaches this machine.
    private bool Allows(IPAddress address) =>
        !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any)
        && networks.Any(network => network.BaseAddress.AddressFamily == address.AddressFamily && network.Contains(address));
}
