using System.Globalization;

namespace OrleansStore.Cli.Setup;

/// <summary>One server of a store. The plan is saved, so that a later run of <c>ostore init</c> can add servers that fit.</summary>
/// <param name="Name">The name of its folder.</param>
/// <param name="Datacenter">The name of its datacenter.</param>
/// <param name="Hosts">The names and addresses in its HTTP certificate. Clients and other datacenters connect to the first.</param>
/// <param name="Address">The IP address that it listens on.</param>
/// <param name="Ports">Its ports. A front without one is off.</param>
/// <param name="Postgres">The connection string of its datacenter, or null for files.</param>
/// <param name="Join">The text with which its datacenter joins the store, or null for a founding datacenter.</param>
internal sealed record ServerPlan(
    string Name, string Datacenter, string[] Hosts, string Address, Dictionary<PortKind, int> Ports, string? Postgres, string? Join)
{
    /// <summary>Whether it is a further silo with local disks, which learns the store from the other silos of its datacenter.</summary>
    public bool UsesSeed() => Postgres is null && Name != Datacenter;

    /// <summary>Returns its name in the topology, which cannot have a dot.</summary>
    public string SiloName() => Name.Replace('.', '-');

    public string PublicUrl() => $"https://{PublicEndpoint(PortKind.Http)}";

    public string PublicEndpoint(PortKind kind) => Endpoint(Hosts[0], kind);

    public string ListenEndpoint(PortKind kind) => Endpoint(Address, kind);

    private string Endpoint(string host, PortKind kind) =>
        string.Create(CultureInfo.InvariantCulture, $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{Ports[kind]}");
}

/// <summary>The ports of a server. The names are saved with its plan.</summary>
internal enum PortKind
{
    Http = 1,
    Gateway = 2,
    Silo = 3,
    S3 = 4,
    Etcd = 5,
    Consul = 6,
}
