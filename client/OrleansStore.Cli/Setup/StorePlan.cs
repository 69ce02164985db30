using System.Net;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Setup;

/// <summary>Gives new servers their names and ports, so that they fit the existing servers. It does no IO.</summary>
internal sealed class StorePlan(StoreDefaults defaults, IReadOnlyList<ServerPlan> existing)
{
    // The limit of a topology.
    private const int MaxDatacenters = 64;

    private readonly List<ServerPlan> _added = [];

    public StoreDefaults Defaults => defaults;

    public IReadOnlyList<ServerPlan> Existing => existing;

    public IReadOnlyList<ServerPlan> Added => _added;

    public IEnumerable<ServerPlan> All => existing.Concat(_added);

    /// <exception cref="FailureException">The store has a datacenter of that name.</exception>
    /// <exception cref="UsageException">The server does not fit the others.</exception>
    public void AddDatacenter(string name, Machine machine, string? postgres, string? join)
    {
        if (All.Any(server => server.Datacenter.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            throw new FailureException(new Failure(
                ExitCode.PreconditionFailed, "exists", $"The datacenter {name} already exists. Nothing was written.", "For a new store, use another folder."));
        }

        if (All.DistinctBy(static server => server.Datacenter).Count() >= MaxDatacenters)
        {
            throw new UsageException($"A store has at most {MaxDatacenters} datacenters.");
        }

        Add(name, name, machine, postgres, join);
    }

    /// <exception cref="UsageException">The datacenter is unknown, or the server does not fit the others.</exception>
    public void AddSilo(string datacenter, Machine machine)
    {
        var first = All.FirstOrDefault(server => server.Datacenter == datacenter)
            ?? throw new UsageException($"There is no datacenter {datacenter} to add a silo to. Create it with --datacenter.");

        // The name of a datacenter has no dot, so these names cannot collide with one.
        var name = Enumerable.Range(2, All.Count() + 1).Select(number => $"{datacenter}.{number}").First(free => All.All(server => server.Name != free));
        Add(name, datacenter, machine, first.Postgres, first.Postgres is null ? null : first.Join);
    }

    private void Add(string name, string datacenter, Machine machine, string? postgres, string? join)
    {
        // Debian resolves the machine's own name to 127.0.1.1.
        if (All.FirstOrDefault(server => IPAddress.IsLoopback(IPAddress.Parse(server.Address)) != IPAddress.IsLoopback(machine.Address)) is { } other)
        {
            throw new UsageException(
                $"{name} would listen on {machine.Address} and {other.Name} on {other.Address}, but other machines cannot reach a loopback address. " +
                "Give loopback addresses to all servers or to none.");
        }

        _added.Add(new ServerPlan(name, datacenter, machine.Hosts, machine.Address.ToString(), ChoosePorts(machine), postgres, join));
    }

    private Dictionary<PortKind, int> ChoosePorts(Machine machine)
    {
        var taken = All
            .Where(server => server.Address == machine.Address.ToString() || server.Hosts[0].Equals(machine.Hosts[0], StringComparison.OrdinalIgnoreCase))
            .SelectMany(static server => server.Ports.Values)
            .ToHashSet();
        Dictionary<PortKind, int> ports = [];
        foreach (var (kind, first) in defaults.FirstPorts.OrderBy(static port => port.Key))
        {
            var port = first;
            while (!taken.Add(port))
            {
                port++;
            }

            ports[kind] = port <= IPEndPoint.MaxPort ? port : throw new UsageException($"{machine.Hosts[0]} has no port left from {first}. Give a lower port.");
        }

        return ports;
    }
}
