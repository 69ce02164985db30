using System.Net;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Setup;

/// <summary>Gives new servers their names and ports, so that they fit the existing servers. It does no IO.</summary>
internal sealed class StorePlan(StoreDefaults defaults, IReadOnlyList<ServerPlan> existing)
{
    // The limits of a topology.
    private const int MaxDatacenters = 64;
    private const int MaxSilos = 64;
    private const int MaxNameLength = 63;

    private readonly List<ServerPlan> _added = [];
    private readonly List<ServerPlan> _all = [.. existing];

    public StoreDefaults Defaults => defaults;

    public IReadOnlyList<ServerPlan> Existing => existing;

    public IReadOnlyList<ServerPlan> Added => _added;

    /// <summary>The lost server whose name an added one takes; null if there is none.</summary>
    public ServerPlan? Replaced { get; private set; }

    /// <summary>The servers of the store after this run.</summary>
    public IEnumerable<ServerPlan> All => _all;

    // Servers that share a database are one silo of the topology.
    private IEnumerable<string> SiloNames =>
        All.Where(static server => server.Name == server.Datacenter || server.UsesSeed()).Select(static server => server.SiloName());

    /// <summary>Adds a datacenter. With a text to join, it replaces an existing one of that name, and by default keeps its database.</summary>
    /// <exception cref="FailureException">The store has a datacenter of that name, and this is no replacement.</exception>
    /// <exception cref="UsageException">The server does not fit the others.</exception>
    public void AddDatacenter(string name, Machine machine, string? postgres, string? join)
    {
        if (join is { Length: > 0 } && Replaced is null && existing.FirstOrDefault(server => server.Name == name) is { } lost)
        {
            var place = _all.IndexOf(Replaced = lost);
            _all.RemoveAt(place);
            Add(name, name, machine, postgres ?? lost.Postgres, join, place);
            return;
        }

        if (All.Any(server => server.Datacenter.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            throw new FailureException(new Failure(
                ExitCode.PreconditionFailed,
                "exists",
                $"The datacenter {name} already exists. Nothing was written.",
                $"To replace its machine, add the --join text that `ostore datacenter add {name}` prints. "
                    + "For a new store, use another folder, and add --restore-of if it will restore a backup of this one."));
        }

        if (All.DistinctBy(static server => server.Datacenter).Count() >= MaxDatacenters)
        {
            throw new UsageException($"A store has at most {MaxDatacenters} datacenters.");
        }

        CheckSilo(name);
        Add(name, name, machine, postgres, join);
    }

    /// <exception cref="UsageException">The datacenter is unknown, or the server does not fit the others.</exception>
    public void AddSilo(string datacenter, Machine machine)
    {
        var first = All.FirstOrDefault(server => server.Datacenter == datacenter)
            ?? throw new UsageException($"There is no datacenter {datacenter} to add a silo to. Create it with --datacenter.");

        var number = Enumerable.Range(2, All.Count() + 1)
            .First(free => !All.Any(server => server.SiloName().Equals($"{datacenter}-{free}", StringComparison.OrdinalIgnoreCase)));
        if (first.Postgres is null)
        {
            CheckSilo($"{datacenter}-{number}");
        }

        Add($"{datacenter}.{number}", datacenter, machine, first.Postgres, first.Postgres is null ? null : first.Join);
    }

    private void CheckSilo(string name)
    {
        if (SiloNames.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            throw new UsageException($"A silo already has the name {name}. Choose another name for the datacenter.");
        }

        if (name.Length > MaxNameLength)
        {
            throw new UsageException($"The silo would be named {name}, which has more than {MaxNameLength} characters. Its datacenter needs a shorter name.");
        }

        if (SiloNames.Count() >= MaxSilos)
        {
            throw new UsageException($"A store has at most {MaxSilos} silos, including the first of each datacenter.");
        }
    }

    private void Add(string name, string datacenter, Machine machine, string? postgres, string? join, int? place = null)
    {
        // Debian resolves the machine's own name to 127.0.1.1.
        if (All.FirstOrDefault(server => IPAddress.IsLoopback(IPAddress.Parse(server.Address)) != IPAddress.IsLoopback(machine.Address)) is { } other)
        {
            throw new UsageException(
                $"{name} would listen on {machine.Address} and {other.Name} on {other.Address}, but other machines cannot reach a loopback address. " +
                "Give loopback addresses to all servers or to none.");
        }

        _added.Add(new ServerPlan(name, datacenter, machine.Hosts, machine.Address.ToString(), ChoosePorts(machine), postgres, join));
        _all.Insert(place ?? _all.Count, _added[^1]);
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
