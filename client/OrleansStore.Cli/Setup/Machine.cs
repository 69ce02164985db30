using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Cli.Setup;

/// <summary>The machine of a server: the hosts by which others reach it, and the address that the server listens on.</summary>
internal sealed record Machine(string[] Hosts, IPAddress Address)
{
    /// <summary>Takes the last IP address among the hosts, or else resolves the first host, because Orleans identifies a silo by its IP address.</summary>
    /// <exception cref="UsageException">The hosts do not identify one machine.</exception>
    public static async Task<Machine> FindAsync(string datacenter, string[] hosts, CancellationToken cancellationToken)
    {
        var addresses = hosts.Select(static host => IPAddress.TryParse(host, out var address) ? address : null).OfType<IPAddress>().ToList();
        if (hosts is not [var first, ..] || first.StartsWith('*') || addresses.Contains(IPAddress.Any) || addresses.Contains(IPAddress.IPv6Any))
        {
            throw new UsageException($"{datacenter} needs the host by which the other machines reach it, without a wildcard, as in {datacenter}=10.0.1.1.");
        }

        return new Machine(hosts, addresses is [.., var last] ? last : await ResolveAsync(datacenter, first, cancellationToken));
    }

    private static async Task<IPAddress> ResolveAsync(string datacenter, string host, CancellationToken cancellationToken)
    {
        if (host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
        {
            return IPAddress.Loopback;
        }

        var remedy = $"Add the IP address that the server listens on, as in {datacenter}={host},10.0.1.1.";
        try
        {
            var found = await Dns.GetHostAddressesAsync(host, AddressFamily.InterNetwork, cancellationToken);
            return found is [var only] ? only : throw new UsageException($"{host} has {found.Length} IPv4 addresses. {remedy}");
        }
        catch (SocketException e)
        {
            throw new UsageException($"{host} cannot be resolved: {e.Message}. {remedy}", e);
        }
    }
}
